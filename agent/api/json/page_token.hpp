// The tokens of pages as clients see them. The servers' token holds the id of the next row, and an
// id may hold characters that a header or a URL cannot carry.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover::agent {

// A token of plain characters stays as it is; any other one is encoded.
[[nodiscard]] std::string public_page_token(std::string_view of_servers);
// None where it begins as an encoded token does and is not one.
[[nodiscard]] std::optional<std::string> page_token_for_servers(std::string_view of_client);

}  // namespace drover::agent
