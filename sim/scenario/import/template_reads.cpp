#include "sim/scenario/import/template_reads.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <span>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/objects/template_calls.hpp"
#include "engine/schema/task.pb.h"

namespace drover::sim {
namespace {

using TokenSpan = std::span<const std::string_view>;

constexpr std::string_view imported_text_header =
    "The simulator has kept what this template reads.\n";

bool is_plain_name(std::string_view text, std::string_view also = {}) {
    constexpr std::size_t bytes_max = 128;
    return !text.empty() && text.size() <= bytes_max && std::ranges::all_of(text, [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' ||
               also.contains(c);
    });
}

// Both keep only what has the form of a name, because anything else may be a secret.
void add_read(TemplateReads& reads, ServiceRead read) {
    if (!is_plain_name(read.tag, ".:=/")) read.tag.clear();
    if (is_plain_name(read.name) && is_plain_name(read.namespace_)) {
        reads.services.insert(std::move(read));
    } else {
        reads.has_unknown_services = true;
    }
}

void add_read(TemplateReads& reads, VariableRead read) {
    if (is_plain_name(read.path, "/~") && is_plain_name(read.namespace_)) {
        reads.variables.insert(std::move(read));
    } else {
        reads.has_other_data = true;
    }
}

// `tokens` follow the name of a function. An argument in parentheses has several tokens.
std::vector<TokenSpan> call_arguments(TokenSpan tokens) {
    constexpr std::size_t tokens_max = 256;  // keeps the time linear in nested calls
    tokens = tokens.first(std::min(tokens.size(), tokens_max));
    std::vector<TokenSpan> arguments;
    std::size_t begin = 0;
    for (std::size_t at = 0, depth = 0; at < tokens.size(); ++at) {
        if (depth == 0 && (tokens[at] == ")" || tokens[at] == "|")) break;
        if (tokens[at] == "(") ++depth;
        if (tokens[at] == ")") --depth;
        if (depth != 0) continue;
        arguments.push_back(tokens.subspan(begin, at + 1 - begin));
        begin = at + 1;
    }
    return arguments;
}

// Returns an empty text unless the argument is a string literal.
std::string literal_in(const std::vector<TokenSpan>& arguments, std::size_t index) {
    if (index >= arguments.size() || arguments[index].size() != 1) return {};
    const std::string_view token = arguments[index][0];
    const bool is_string = token.size() >= 2 && (token[0] == '"' || token[0] == '`');
    return is_string ? std::string{token.substr(1, token.size() - 2)} : "";
}

// Parses "TAG.NAME?OPTIONS@PLACE~NEAR|STATUSES".
ServiceRead service_read(std::string query, const std::string& namespace_, bool is_in_consul) {
    using enum ServiceRead::Health;
    const std::string statuses = cut_off(query, '|');
    query.resize(std::min(query.find_first_of("?@~"), query.size()));
    const std::size_t dot = query.rfind('.');
    const bool takes_failing = statuses.contains("critical");
    const auto health = statuses.empty()    ? (is_in_consul ? passing : usual)
                        : statuses == "any" ? any
                        : takes_failing && statuses.contains("passing") ? any
                        : takes_failing                                 ? failing
                                                                        : passing;
    if (dot == query.npos) return {namespace_, query, is_in_consul, {}, health};
    return {namespace_, query.substr(dot + 1), is_in_consul, query.substr(0, dot), health};
}

ServiceRead native_service_read(const std::vector<TokenSpan>& arguments,
                                const std::string& namespace_) {
    ServiceRead read =
        service_read(literal_in(arguments, arguments.size() == 3 ? 2 : 0), namespace_, false);
    // Another key may be a secret. Without it, every instance may be a chosen one.
    if (arguments.size() == 3 && joined(arguments[1], "") == R"((env"NOMAD_ALLOC_ID"))")
        read.chosen = parse_number<std::uint32_t>(arguments[0][0]).value_or(0);
    return read;
}

// Parses "PATH@NAMESPACE.REGION".
VariableRead variable_read(std::string query, const std::string& own_namespace,
                           VariableRead::Waits waits) {
    std::string namespace_ = cut_off(query, '@');
    (void)cut_off(namespace_, '.');
    return {namespace_.empty() ? own_namespace : namespace_, std::string{trimmed(query, " /")},
            waits};
}

void add_call(TemplateReads& reads, TokenSpan call, const std::string& namespace_,
              bool is_certain) {
    using enum VariableRead::Waits;
    const std::string_view function = call[0].substr(0, call[0].find('.'));
    const auto first_literal = [&] { return literal_in(call_arguments(call.subspan(1)), 0); };
    if (function == "nomadService") {
        add_read(reads, native_service_read(call_arguments(call.subspan(1)), namespace_));
    } else if (is_one_of(function, {"service", "connect"})) {
        ServiceRead read = service_read(first_literal(), namespace_, true);
        // The statuses may be a second argument.
        if (literal_in(call_arguments(call.subspan(1)), 1) == "any")
            read.health = ServiceRead::Health::any;
        add_read(reads, std::move(read));
    } else if (function == "nomadVar") {
        add_read(reads, variable_read(first_literal(), namespace_, is_certain ? always : maybe));
    } else if (is_one_of(function, {"nomadVarExists", "nomadVarList"})) {
        add_read(reads, variable_read(first_literal(), namespace_, never));
    } else if (is_one_of(function, {"nomadServices", "services", "node", "nodes"})) {
        reads.has_unknown_services = true;
    } else if (is_one_of(function, {"nomadVarListSafe", "key", "keyExists", "keyOrDefault", "ls",
                                    "safeLs", "tree", "safeTree", "datacenters", "secret",
                                    "secrets", "pkiCert", "file"})) {
        reads.has_other_data = true;
    }
}

TemplateReads reads_of_text(const schema::Template& block, const std::string& namespace_) {
    TemplateReads reads;
    reads.has_unknown_services = !block.source_path().empty();
    int depth = 0;
    for (const schema::ActionTokens& action : schema::actions_of(block)) {
        bool is_certain = depth == 0;
        for (std::size_t at = 0; at < action.size(); ++at) {
            is_certain = is_certain && !is_one_of(action[at], {"and", "or"});
            add_call(reads, TokenSpan{action}.subspan(at), namespace_, is_certain);
        }
        if (is_one_of(action[0], {"if", "with", "range", "define", "block"})) ++depth;
        if (action[0] == "end") --depth;
    }
    // A branch that follows nomadVarExists is taken only if the variable exists.
    std::erase_if(reads.variables, [all = reads.variables](const VariableRead& one) {
        return one.waits == VariableRead::Waits::maybe && all.contains({one.namespace_, one.path});
    });
    return reads;
}

template <class Enum>
Enum enum_in(std::string_view text, Enum last) {
    return static_cast<Enum>(
        std::min(parse_number<unsigned>(text).value_or(0), static_cast<unsigned>(last)));
}

TemplateReads reads_of_import(std::string_view text) {
    TemplateReads reads;
    for (const std::string_view line : split(text, '\n')) {
        const auto words = split<std::string>(line, ' ');
        if (words[0] == "service" && words.size() == 7)
            add_read(reads, ServiceRead{words[1], words[2], words[3] == "consul", words[4],
                                        enum_in(words[5], ServiceRead::Health::any),
                                        parse_number<std::uint32_t>(words[6]).value_or(0)});
        if (words[0] == "variable" && words.size() == 5)
            add_read(reads, VariableRead{words[1], words[2],
                                         enum_in(words[3], VariableRead::Waits::always),
                                         words[4] == "missing"});
        reads.has_unknown_services |= line == "unknown services";
        reads.has_other_data |= line == "other data";
    }
    return reads;
}

}  // namespace

TemplateReads reads_of(const schema::Template& block, const std::string& namespace_) {
    return has_imported_text(block) ? reads_of_import(block.embedded_tmpl())
                                    : reads_of_text(block, namespace_);
}

std::string imported_text(const TemplateReads& reads) {
    const auto number = [](auto value) { return std::to_string(static_cast<unsigned>(value)); };
    std::string text{imported_text_header};
    for (const ServiceRead& one : reads.services)
        text += joined({"service", one.namespace_, one.name, one.is_in_consul ? "consul" : "nomad",
                        one.tag, number(one.health), number(one.chosen)},
                       " ") +
                "\n";
    for (const VariableRead& one : reads.variables)
        text += joined({"variable", one.namespace_, one.path, number(one.waits),
                        one.is_missing ? "missing" : "exists"},
                       " ") +
                "\n";
    if (reads.has_unknown_services) text += "unknown services\n";
    if (reads.has_other_data) text += "other data\n";
    return text;
}

bool has_imported_text(const schema::Template& block) {
    return block.embedded_tmpl().starts_with(imported_text_header);
}

}  // namespace drover::sim
