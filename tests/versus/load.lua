-- A script for wrk. Each argument is a request, as "METHOD PATH BODY", and they are sent in a cycle.
-- "@" in a request becomes a number that no other request has.
local requests, sent = {}, 0

function init(arguments)
  for _, text in ipairs(arguments) do
    local method, path, body = text:match("(%S+) (%S+) ?(.*)")
    table.insert(requests, wrk.format(method, path, nil, body ~= "" and body:gsub("@", "@@@@@@@@") or nil))
  end
end

function request()
  sent = sent + 1
  local text = requests[sent % #requests + 1]
  if not text:find("@", 1, true) then return text end
  return (text:gsub("@+", string.format("%08d", sent)))
end

function done(summary)
  local errors = summary.errors
  print(summary.requests / summary.duration * 1e6, errors.connect + errors.read + errors.write + errors.status + errors.timeout)
end
