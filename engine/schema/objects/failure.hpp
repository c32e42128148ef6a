// Converts between an Error and the failure that a Response carries.
#pragma once

#include <memory>
#include <string>

#include "engine/base/result.hpp"

namespace drover::schema {

class Response;

[[nodiscard]] std::shared_ptr<const Response> failed_response(const Error& error,
                                                              const std::string& request_id = {});
// The response must have a failure.
[[nodiscard]] Error error_in(const Response& response);
[[nodiscard]] bool has_failed_with(const Response& response, Errc code);
// Returns the result of a host call. A null response is a timeout, which `reason` describes.
[[nodiscard]] Result<std::string> host_answer_in(const Response* response,
                                                 const std::string& reason);

}  // namespace drover::schema
