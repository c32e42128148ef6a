// Text in other notations: base64, JSON, URLs. CSV and YAML have files of their own.
#include <algorithm>
#include <array>

#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/hcl/function.hpp"
#include "engine/hcl/lexer.hpp"

namespace drover::hcl {
namespace {

Value base64encode(Arguments& arguments) {
    return Value::string(base64_encoded(arguments.text(0)));
}

Value base64decode(Arguments& arguments) {
    auto bytes = base64_decoded(arguments.text(0));
    if (!bytes) return arguments.fail(0, bytes.error());
    if (find_invalid_utf8(*bytes) != std::string_view::npos) {
        return arguments.fail(0, "does not decode to UTF-8 text");
    }
    return Value::string(std::move(*bytes));
}

Value urlencode(Arguments& arguments) {
    std::string result = percent_encoded(arguments.text(0), " ");
    std::ranges::replace(result, ' ', '+');
    return Value::string(std::move(result));
}

Value jsonencode(Arguments& arguments) { return Value::string(to_json(arguments[0])); }

Value jsondecode(Arguments& arguments) {
    // Two bytes can be a value, and an error at the end of the text discards all of them.
    if (!arguments.spend(arguments[0].weight())) return {};
    const Outcome<Value> value = parse_json(arguments.text(0), "JSON");
    if (value) return *value;
    const Diagnostic& first = value.error().front();
    return arguments.fail(0, "is no JSON: line " + std::to_string(first.range.start.line) +
                                 ", column " + std::to_string(first.range.start.column) + ": " +
                                 first.summary);
}

constexpr std::array table{
    Function{"base64decode", 1, 1, base64decode}, Function{"base64encode", 1, 1, base64encode},
    Function{"jsondecode", 1, 1, jsondecode},     Function{"jsonencode", 1, 1, jsonencode, true},
    Function{"urlencode", 1, 1, urlencode},
};

}  // namespace

std::span<const Function> encoding_functions() { return table; }

}  // namespace drover::hcl
