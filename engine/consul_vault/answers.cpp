#include "engine/consul_vault/answers.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "engine/base/text.hpp"

namespace drover::consul_vault {
namespace {

constexpr std::size_t error_text_size_max = 300;

// Vault returns a JSON list of errors, and Consul a line of text.
std::string error_text_in(const Call& call, const std::string& body, const Json& json) {
    std::string text = json.is_null() ? body : "";
    for (const Json& error : items_of(member(json, "errors"))) {
        if (error.text() != nullptr) text += *error.text() + ' ';
    }
    for (const std::string* const secret : {&call.token, &call.hidden}) {
        for (std::size_t at = 0; !secret->empty() && at < error_text_size_max; ++at) {
            if (at < text.size() && text.compare(at, secret->size(), *secret) == 0)
                text.replace(at, secret->size(), "*");
        }
    }
    text = clean_text(text, error_text_size_max);
    std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7F; }, ' ');
    while (text.ends_with(' ')) text.pop_back();
    return text.empty() ? text : ": " + text;
}

std::uint64_t number_in_header(const std::map<std::string, std::string>& headers,
                               const char* name) {
    std::uint64_t number = 0;
    if (const auto found = headers.find(name); found != headers.end()) {
        const std::string& digits = found->second;
        (void)std::from_chars(digits.data(), digits.data() + digits.size(), number);
    }
    return number;
}

}  // namespace

Answer answer_to(const Call& call, const std::string& server, int status,
                 const std::map<std::string, std::string>& headers, const std::string& body) {
    Answer answer{status};
    // Ordinary JSON takes three or four times its size, and a list of zeros twenty times and more.
    const std::size_t memory_max = 6 * call.answer_bytes_max;
    auto json = schema::parse_json(body, {.memory_bytes = memory_max});
    const bool is_garbage = !json && body.find_first_not_of(" \r\n") != std::string::npos;
    if (json) answer.json = std::move(*json);
    answer.index = number_in_header(headers, "x-consul-index");
    answer.last_contact_ms = number_in_header(headers, "x-consul-lastcontact");
    if (status / 100 != 2) {
        answer.error =
            server + " answered " + std::to_string(status) + error_text_in(call, body, answer.json);
    } else if (is_garbage) {
        return {.error = server + " answered with something other than JSON" +
                         (body.size() > memory_max / 128 ? ", or with too many values" : "")};
    }
    return answer;
}

}  // namespace drover::consul_vault
