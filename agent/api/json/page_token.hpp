// Converts pagination tokens between the servers' form and the clients' form. A server's token
// holds the id of the next row, which may contain characters that a header or URL cannot carry.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover::agent {

// Returns the token unchanged if it has only URL-safe characters, and encodes it otherwise.
[[nodiscard]] std::string public_page_token(std::string_view of_servers);
// Returns nullopt if the token has the prefix of an encoded token but cannot be decoded.
[[nodiscard]] std::optional<std::string> page_token_for_servers(std::string_view of_client);

}  // namespace drover::agent
