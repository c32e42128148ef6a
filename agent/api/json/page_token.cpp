// Encodes and decodes pagination tokens. See page_token.hpp. An encoded token is "~" followed by
// base64url. A plain token never begins with "~", because it begins with a namespace name or a
// server-generated id.
#include "agent/api/json/page_token.hpp"

#include <algorithm>

#include "engine/base/base64.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent {
namespace {

constexpr char encoded_token_mark = '~';

bool is_plain_in_token(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"-._~/:@=,"}.contains(c);
}

}  // namespace

std::string public_page_token(std::string_view of_servers) {
    if (!of_servers.starts_with(encoded_token_mark) &&
        std::ranges::all_of(of_servers, is_plain_in_token))
        return std::string{of_servers};
    std::string token = base64_for_url(base64_encoded(of_servers));
    std::erase(token, '=');
    return encoded_token_mark + token;
}

std::optional<std::string> page_token_for_servers(std::string_view of_client) {
    if (!of_client.starts_with(encoded_token_mark)) return std::string{of_client};
    auto token =
        base64_decoded(base64_from_url(std::string{of_client.substr(1)}), LineBreaks::refused);
    if (!token || !is_utf8(*token)) return std::nullopt;
    return std::move(*token);
}

}  // namespace drover::agent
