#include "sim/model/access/filter.hpp"

#include <algorithm>

#include "engine/schema/node.pb.h"

namespace drover::sim::model::access {
namespace {

bool compares_to(std::string_view text, const std::string& value) {
    const bool is_negated = has_word(text, "not") || has_word(text, "!=");
    if (has_word(text, "empty")) return value.empty() != is_negated;
    const std::vector<std::string_view> words = words_of(text);
    std::string_view literal = has_word(text, "in") ? words.front() : words.back();
    if (literal.starts_with('"')) literal = literal.substr(1, literal.size() - 2);
    const bool is_equation = has_word(text, "==") || has_word(text, "!=");
    return (is_equation ? value == literal : value.find(literal) != value.npos) != is_negated;
}

bool passes_quantifier(std::string_view text, const schema::Node& node) {
    const std::size_t start = text.find("{ ") + 2;
    const std::string_view body = text.substr(start, text.rfind(" }") - start);
    std::vector<std::string> values;
    if (has_word(text, "Events")) {
        for (const schema::NodeEvent& event : node.events()) values.push_back(event.message());
    } else {
        for (const auto& [key, value] : as_map(node.meta()))
            values.push_back(has_word(body, "key") ? key : value);
    }
    const auto passes = [&](const std::string& value) { return compares_to(body, value); };
    return text.starts_with("any") ? std::ranges::any_of(values, passes)
                                   : std::ranges::all_of(values, passes);
}

bool passes_comparison(std::string_view text, const Message& object) {
    if (text.find("ModifyIndex") != text.npos)
        return compares_to(text, std::to_string(number_in(object, "modify_index")));
    if (has_word(text, "Name")) return compares_to(text, text_in(object, "name"));
    if (has_word(text, "Namespace")) return compares_to(text, text_in(object, "namespace"));
    const auto& node = dynamic_cast<const schema::Node&>(object);
    if (text.ends_with('}')) return passes_quantifier(text, node);
    if (has_word(text, "TLSEnabled")) return has_word(text, "true") == node.tls_enabled();
    if (has_word(text, "Meta"))
        return as_map(node.meta()).contains(std::string{text.substr(1, text.rfind('"') - 1)});
    return compares_to(text, node.events(0).message());
}

std::size_t find_outside_brackets(std::string_view text, std::string_view word) {
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        depth += int{text[at] == '('} - int{text[at] == ')'};
        if (depth == 0 && text.substr(at).starts_with(word)) return at;
    }
    return text.npos;
}

}  // namespace

bool passes_filter(std::string_view filter, const Message& object) {
    const auto passes = [&](std::string_view part) { return passes_filter(part, object); };
    if (const auto at = find_outside_brackets(filter, " or "); at != filter.npos)
        return passes(filter.substr(0, at)) || passes(filter.substr(at + 4));
    if (const auto at = find_outside_brackets(filter, " and "); at != filter.npos)
        return passes(filter.substr(0, at)) && passes(filter.substr(at + 5));
    if (filter.starts_with("not ")) return !passes(filter.substr(4));
    if (filter.starts_with('(')) return passes(filter.substr(1, filter.size() - 2));
    return filter.empty() || passes_comparison(filter, object);
}

}  // namespace drover::sim::model::access
