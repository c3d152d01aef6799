-- Translates between the local URLs that a browser uses and the public URLs that an application knows.
-- Two tables precede this text:
--   ORIGINS  The public origin of each local port.
--   TARGETS  For each public "host:port" or "host:port/segment", a local port or the text that replaces it.

local DEFAULT_PORTS = { http = 80, ws = 80, https = 443, wss = 443 }
local LOCAL_SCHEMES = { http = "http:", https = "http:", ws = "ws:", wss = "ws:" }
local URL_HEADERS = {
  "access-control-allow-origin", "content-location", "content-security-policy", "hx-redirect",
  "link", "location", "refresh", "x-inertia-location",
}
local PAGE_TYPES = { "^text/html$", "^text/css$", "javascript$", "[/+]json$", "%.html$", "xhtml%+xml$" }
local MAX_ORIGIN_LENGTH = 300
local WRITE_SIZE = 32768

local function split_authority(authority)
  local host, port = authority:match("^(.*):(%d+)$")
  return (host or authority):lower(), tonumber(port)
end

local function is_loopback(host)
  return host == "localhost" or host == "127.0.0.1" or host == "[::1]"
end

-- Any other name could belong to a foreign site that points it at this machine.
local function is_local(host)
  return is_loopback(host) or host:match("^%d+%.%d+%.%d+%.%d+$") or host:match("^%[[%x:]+%]$")
end

local function list_headers(headers, name)
  local values = {}
  for index, value in pairs(headers[name] or {}) do values[index + 1] = value end
  return values
end

core.register_action("enter", { "http-req" }, function(txn)
  local headers = txn.http:req_get_headers()
  local authority = list_headers(headers, "host")[1] or ""
  local host = split_authority(authority)
  if not is_local(host) then return end
  local own = ORIGINS[txn.f:dst_port()]
  txn:set_var("txn.authority", authority)
  txn:set_var("txn.destination", list_headers(headers, "sec-fetch-dest")[1] or "")
  txn.http:req_set_header("host", own:match("//(.*)"))
  txn.http:req_set_header("accept-encoding", "identity")
  for _, name in ipairs({ "origin", "referer" }) do
    local from, rest = (list_headers(headers, name)[1] or ""):match("^http://([^/]+)(.*)")
    local other, port = split_authority(from or "")
    local is_ours = other == host or (is_loopback(other) and is_loopback(host))
    local origin = from == authority and own or is_ours and ORIGINS[port]
    if origin then txn.http:req_set_header(name, origin .. rest) end
  end
end)

local Translator = { id = "translator", flags = filter.FLT_CFG_FL_HTX }
Translator.__index = Translator

function Translator:new()
  return setmetatable({ unread = "", unsent = "", held = 0 }, Translator)
end

-- A tunnel can show this port under another number, so its URLs keep the request's.
function Translator:find_authority(host, port, segment)
  local key = host:lower() .. ":" .. port
  local target = TARGETS[key] or segment and TARGETS[key .. "/" .. segment]
  if type(target) ~= "number" then return target end
  return target == self.port and self.authority or self.host .. ":" .. target
end

-- Translates the URLs that start within `limit` bytes. Returns that part, and the rest of the text.
function Translator:translate(text, limit)
  local parts, done, from = {}, 0, 1
  while true do
    local first, last, escape, host = text:find("/(\\?\\?\\?)/([%w_.-]*%w)", from)
    if not first then break end
    from = last + 1
    local slashes = first - #escape
    local scheme = text:sub(math.max(slashes - 6, 1), math.max(slashes - 1, 0)):lower()
    scheme = scheme:match("(https?):$") or scheme:match("(wss?):$") or scheme:match(":$") and ""
    local start = scheme and slashes - #scheme - 1 or slashes
    if start > limit then break end
    local digits = text:match("^:(%d+)", from)
    local port = digits or DEFAULT_PORTS[scheme or self.scheme]
    local authority = scheme ~= "" and start > done
      and self:find_authority(host, port, text:match("^\\*/([%w_-]+)", from))
    if authority then
      parts[#parts + 1] = text:sub(done + 1, start - 1) .. (LOCAL_SCHEMES[scheme] or "")
        .. text:sub(slashes, last - #host) .. authority
      done = last + (digits and #digits + 1 or 0)
    end
    limit = math.max(limit, done, last)
  end
  return table.concat(parts) .. text:sub(done + 1, limit), text:sub(limit + 1)
end

-- A cookie for a foreign domain keeps it, so the browser rejects it as it would on AWS.
function Translator:translate_cookie(cookie)
  local lower = cookie:lower()
  local needs_secure = lower:match("^__host%-") or lower:match("^__secure%-")
    or lower:match(";%s*samesite=none") or lower:match(";%s*partitioned")
  return (cookie:gsub(";([^;]*)", function(attribute)
    local domain = attribute:lower():match("^%s*domain%s*=%s*%.?(%S+)")
    if domain and ("." .. self.name):sub(-#domain - 1) == "." .. domain then return "" end
    if attribute:lower():match("^%s*secure%s*$") and not needs_secure then return "" end
  end))
end

local function is_page(txn, message, headers)
  local read = function(name) return (list_headers(headers, name)[1] or ""):lower() end
  local status = tonumber(message:get_stline().code)
  if status < 200 or status == 204 or status == 206 or status == 304 then return false end
  if txn:get_var("txn.method") == "HEAD" or read("content-length") == "0" then return false end
  if read("content-disposition"):match("^attachment") then return false end
  if read("content-encoding") ~= "" and read("content-encoding") ~= "identity" then return false end
  -- A script can get a part of a page as plain text, as after an upload to WordPress.
  local is_for_script = txn:get_var("txn.method") == "POST" and txn:get_var("txn.destination") == "empty"
  if is_for_script and read("content-type"):match("^text/plain") then return true end
  for _, pattern in ipairs(PAGE_TYPES) do
    if read("content-type"):match("^[^;%s]*"):match(pattern) then return true end
  end
end

local function change_headers(message, headers, name, change)
  message:del_header(name)
  for _, value in ipairs(list_headers(headers, name)) do message:add_header(name, (change(value))) end
end

function Translator:http_headers(txn, message)
  self.authority = message:is_resp() and txn:get_var("txn.authority")
  if not self.authority then return end
  self.host, self.port = split_authority(self.authority), txn.f:dst_port()
  self.scheme, self.name = ORIGINS[self.port]:match("^(%a+)://([^:]+)")
  local headers = message:get_headers()
  for _, name in ipairs(URL_HEADERS) do
    change_headers(message, headers, name, function(value)
      return self:translate(value, #value):gsub("upgrade%-insecure%-requests", "")
    end)
  end
  change_headers(message, headers, "set-cookie", function(value) return self:translate_cookie(value) end)
  if not is_page(txn, message, headers) then return end
  if headers["content-length"] then
    if message.set_body_len then message:set_body_len("chunked") else message:del_header("content-length") end
    -- HTTP/1.0 has no chunks, so the page ends with its connection.
    if message:get_stline().version == "HTTP/1.0" then
      message:del_header("transfer-encoding")
      message:set_header("connection", "close")
    end
  end
  filter.register_data_filter(self, message.channel)
end

-- HAProxy 3.2 calls the filter again after each write, and a timer would make it spin. HAProxy 2.6 needs one.
local function resume_later(message, forwarded)
  if not message.set_body_len then filter.wake_time(1) end
  return forwarded
end

-- HAProxy ends a message when its buffer is empty. While text waits here, one byte is held there.
function Translator:http_payload(_, message)
  local data = message:input() > 0 and message:body() or ""
  if data == "" then return end
  if message:output() > 0 then return resume_later(message, 0) end
  local text = self.unread .. data:sub(self.held + 1)
  -- A response without a length ends with its connection. A full buffer cannot receive either.
  local is_closed = #data < WRITE_SIZE and not message:may_recv()
  local is_complete = is_closed or message:eom() or message:input() > #data
  local open = is_complete and "" or text:sub(-MAX_ORIGIN_LENGTH):reverse():match("^[%w_.:/\\-]*")
  text, self.unread = self:translate(text, #text - #open)
  text = self.unsent .. text
  local size = math.min(#text, math.max(#data - MAX_ORIGIN_LENGTH, WRITE_SIZE))
  self.unsent = text:sub(size + 1)
  self.held = (self.unsent ~= "" or self.unread ~= "") and 1 or 0
  local written = text:sub(1, size) .. (" "):rep(self.held)
  if written ~= data then assert(message:set(written, 0, #data) == #written, "The buffer is full") end
  if self.unsent ~= "" then return resume_later(message, size) end
  if self.held > 0 then return size end
end

core.register_filter("translator", Translator, function(translator) return translator end)
