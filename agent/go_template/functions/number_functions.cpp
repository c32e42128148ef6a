// Number parsing and arithmetic. As in consul-template, the last argument is the left operand, so
// `10 | divide 2` is 5.
#include <algorithm>
#include <charconv>
#include <cmath>

#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

template <class Number>
JsonValue parsed(const std::string& text, const char* what) {
    if (text.empty()) return Number{};
    Number value{};
    const std::size_t sign = text[0] == '+' && !text.starts_with("+-") ? 1 : 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data() + sign, end, value);
    if (read.ptr != end || read.ec != std::errc{})
        refuse("\"" + text + "\" is not a valid " + what);
    return value;
}

JsonValue parse_float(const Arguments& all) {
    const std::string text = text_in(all[0]);
    const auto number = text.empty() ? 0.0 : parse_real(text);
    if (!number) refuse("\"" + text + "\" is not a number");
    return *number;
}

JsonValue parse_bool(const Arguments& all) {
    const std::string text = text_in(all[0]);
    constexpr std::array truths{"1", "t", "T", "true", "TRUE", "True"};
    constexpr std::array falsehoods{"0", "f", "F", "false", "FALSE", "False", ""};
    if (std::ranges::find(truths, text) != truths.end()) return true;
    if (std::ranges::find(falsehoods, text) != falsehoods.end()) return false;
    refuse("\"" + text + "\" is neither true nor false");
}

enum class Operation : std::uint8_t { add, subtract, multiply, divide, modulo };

std::int64_t whole(Operation operation, std::int64_t a, std::int64_t b) {
    std::int64_t out = 0;
    const bool divides = operation == Operation::divide || operation == Operation::modulo;
    if (divides && b == 0) refuse("nothing can be divided by 0");
    if (divides && b == -1) {
        if (operation == Operation::modulo) return 0;
        if (__builtin_sub_overflow(0, a, &out)) refuse("the result is too large");
        return out;
    }
    if (operation == Operation::divide) return a / b;
    if (operation == Operation::modulo) return a % b;
    const bool over = operation == Operation::add        ? __builtin_add_overflow(a, b, &out)
                      : operation == Operation::subtract ? __builtin_sub_overflow(a, b, &out)
                                                         : __builtin_mul_overflow(a, b, &out);
    if (over) refuse("the result is too large");
    return out;
}

double real(Operation operation, double a, double b) {
    switch (operation) {
        case Operation::add:
            return a + b;
        case Operation::subtract:
            return a - b;
        case Operation::multiply:
            return a * b;
        case Operation::divide:
            return a / b;
        case Operation::modulo:
            break;
    }
    refuse("only whole numbers have a remainder");
}

double number_in(const JsonValue& value) {
    const auto number = number_of(value);
    if (!number)
        refuse(std::string{"a number is needed, not "} + value.kind() +
               (value.text() != nullptr ? ": use parseInt to convert a string" : ""));
    return *number;
}

template <Operation operation>
JsonValue calculated(const Arguments& all) {
    const JsonValue &b = all[0], &a = all[1];
    if (a.integer() != nullptr && b.integer() != nullptr)
        return whole(operation, *a.integer(), *b.integer());
    if (operation == Operation::modulo) return whole(operation, integer_in(a), integer_in(b));
    return real(operation, number_in(a), number_in(b));
}

template <bool smaller>
JsonValue extreme(const Arguments& all) {
    (void)number_in(all[0]);
    (void)number_in(all[1]);
    const bool first = smaller == less(all[0], all[1]);
    return first ? all[0] : all[1];
}

JsonValue loop(const Arguments& all) {
    const auto bound = [](const JsonValue& one) {
        return integer_in(
            one.text() == nullptr ? one : parsed<std::int64_t>(*one.text(), "whole number"));
    };
    const std::int64_t from = all.size() > 1 ? bound(all[0]) : 0;
    const std::int64_t to = bound(all.back());
    constexpr std::int64_t count_max = 500'000;
    if (to > from && (from < -count_max || to - count_max > from))
        refuse("more than " + std::to_string(count_max) + " iterations are too many");
    JsonValue::Array rounds;
    for (std::int64_t i = from; i < to; ++i) rounds.emplace_back(i);
    return rounds;
}

}  // namespace

void add_number_functions(Functions& all) {
    all["parseBool"] = {1, 1, parse_bool};
    all["parseInt"] = {1, 1, [](const Arguments& one) {
                           return parsed<std::int64_t>(text_in(one[0]), "whole number");
                       }};
    all["parseUint"] = {1, 1, [](const Arguments& one) {
                            return parsed<std::uint64_t>(text_in(one[0]), "unsigned whole number");
                        }};
    all["parseFloat"] = {1, 1, parse_float};
    all["add"] = {2, 2, calculated<Operation::add>};
    all["subtract"] = {2, 2, calculated<Operation::subtract>};
    all["multiply"] = {2, 2, calculated<Operation::multiply>};
    all["divide"] = {2, 2, calculated<Operation::divide>};
    all["modulo"] = {2, 2, calculated<Operation::modulo>};
    all["minimum"] = {2, 2, extreme<true>};
    all["maximum"] = {2, 2, extreme<false>};
    all["loop"] = {1, 2, loop};
}

}  // namespace drover::agent::go_template
