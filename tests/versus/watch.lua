-- A script for wrk. Each connection watches one of the jobs "job-0" and following with blocking queries.
-- The argument is the number of jobs. wrk does not say which connection got a response, so any idle one continues that watch.
local jobs, begun, answered = 0, 0, {}

function init(arguments)
  jobs = tonumber(arguments[1])
end

function request()
  if #answered > 0 then return wrk.format("GET", table.remove(answered)) end
  begun = begun + 1
  return wrk.format("GET", "/v1/job/job-" .. begun % jobs)
end

function response(status, headers, body)
  if status ~= 200 then return end
  table.insert(answered, "/v1/job/" .. body:match('"ID":"(job%-%d+)"') .. "?index=" .. headers["X-Nomad-Index"])
end

function done(summary)
  local errors = summary.errors
  print(summary.requests, errors.connect + errors.read + errors.write + errors.status + errors.timeout)
end
