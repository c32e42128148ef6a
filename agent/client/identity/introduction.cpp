#include "agent/client/identity/introduction.hpp"

#include <cstdlib>
#include <utility>

#include "agent/log/log.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/schema/request.pb.h"
#include "io/disk/whole_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t introduction_bytes_max = 16384;

std::string introduction_in(const std::string& file) {
    auto bytes = io::read_whole_file(file, introduction_bytes_max);
    if (!bytes) {
        if (bytes.error().code != Errc::not_found)
            log(LogLevel::warn, "client.identity", bytes.error().message);
        return {};
    }
    const auto text = hcl::utf8_text(std::move(*bytes));
    if (!text) log(LogLevel::warn, "client.identity", file + ": " + text.error());
    return text.value_or("");
}

}  // namespace

client::RequestPtr with_introduction(client::RequestPtr request, const Config& config) {
    if (!request->has_register_node()) return request;
    std::string token = config.security.identity.introduction_token;
    if (const char* const received = std::getenv("NOMAD_CLIENT_INTRO_TOKEN");
        received && token.empty())
        token = received;
    if (token.empty()) token = introduction_in(config.client_dir() + "/intro_token.jwt");
    std::erase_if(token, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    if (token.empty()) return request;
    auto introduced = std::make_shared<schema::Request>(*request);
    introduced->mutable_authentication()->set_token(token);
    return introduced;
}

}  // namespace drover::agent
