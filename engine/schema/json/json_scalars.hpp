// Appends single JSON values to a text. print_json() and JsonPrinter share these functions.
#pragma once

#include <array>
#include <charconv>
#include <string>
#include <string_view>

namespace drover::schema {

// It adds the quotes. Text that is not UTF-8 is printed with replacement characters.
void print_text(std::string_view text, std::string& out);
void print_real(double value, std::string& out);

template <class Number>
void print_number(Number value, std::string& out) {
    std::array<char, 32> buffer{};  // enough for every integer and double
    const char* const end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value).ptr;
    out.append(buffer.data(), static_cast<std::size_t>(end - buffer.data()));
}

}  // namespace drover::schema
