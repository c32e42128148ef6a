#include "engine/schema/objects/failure.hpp"

#include "engine/schema/request.pb.h"

namespace drover::schema {

std::shared_ptr<const Response> failed_response(const Error& error, const std::string& request_id) {
    auto response = std::make_shared<Response>();
    response->set_request_id(request_id);
    response->mutable_failure()->set_code(static_cast<std::uint32_t>(error.code));
    response->mutable_failure()->set_message(error.message);
    return response;
}

Error error_in(const Response& response) {
    return {static_cast<Errc>(response.failure().code()), response.failure().message()};
}

bool has_failed_with(const Response& response, Errc code) {
    return response.has_failure() && response.failure().code() == static_cast<std::uint32_t>(code);
}

Result<std::string> host_answer_in(const Response* response, const std::string& reason) {
    if (response == nullptr) return fail(Errc::timed_out, reason);
    if (response->has_failure()) return tl::unexpected{error_in(*response)};
    return response->host_answer();
}

}  // namespace drover::schema
