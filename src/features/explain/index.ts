/** Loads the diagnosis of API responses, which only a failed deployment needs. */
export async function loadExplainResponses() {
  return (await import('./explain-responses.ts')).explainResponses;
}
