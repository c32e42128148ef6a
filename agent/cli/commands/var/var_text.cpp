// Implements var_text.hpp.
#include "agent/cli/commands/var/var_text.hpp"

#include <strings.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <sstream>

#include "agent/cli/command.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/json_file.hpp"
#include "agent/cli/text/go_template.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/config/blocks/config_block.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

JsonValue variable_in_block(ConfigBlock& root) {
    std::string namespace_, path;
    std::map<std::string, std::string> items;
    std::int64_t modify_index = 0, of_servers = 0;
    root.read("namespace", namespace_);
    root.read("path", path);
    root.read("items", items);
    root.read_number("modify_index", modify_index, 0, INT64_MAX);
    for (const char* key : {"create_index", "create_time", "modify_time"})
        root.read_number(key, of_servers, 0, INT64_MAX);
    JsonValue json = JsonValue::Object{{"Namespace", namespace_},
                                       {"Path", path},
                                       {"ModifyIndex", modify_index},
                                       {"Items", JsonValue::Object(items.begin(), items.end())}};
    if (auto lock = root.block("lock")) {
        std::string id, ttl, delay;
        lock->read("id", id);
        lock->read("ttl", ttl);
        lock->read("lock_delay", delay);
        lock->finish();
        json.set("Lock", JsonValue::Object{{"ID", id}, {"TTL", ttl}, {"LockDelay", delay}});
    }
    root.finish();
    return json;
}

// Keeps only a diagnostic's first line. The rest quotes the source line, which may hold a secret.
CommandError without_source(const std::string& diagnostic) {
    return {diagnostic.substr(0, diagnostic.find('\n'))};
}

JsonValue variable_in_hcl(const std::string& name, const std::string& source_text) {
    const auto file = hcl::parse(source_text, name, hcl::Dialect::config);
    if (!file) throw without_source(hcl::to_text(file.error()));
    const auto values = hcl::to_value(*file);
    if (!values) throw without_source(hcl::to_text(values.error()));
    try {
        const ConfigSource source{name, &*file};
        ConfigBlock root{source, {}, hcl::as_one_object(*values).value_or(hcl::Object{})};
        return variable_in_block(root);
    } catch (const ConfigError& error) {
        throw without_source(error.message);
    }
}

// Returns the object with its keys in the case given by `known`, and without null fields. Fails on
// an unknown or duplicate key.
JsonValue with_known_keys(const JsonValue& given, const std::string& what,
                          std::initializer_list<const char*> known) {
    if (given.object() == nullptr)
        throw CommandError{what + " must be an object, not " + given.kind()};
    JsonValue json{JsonValue::Object{}};
    for (const JsonValue::Member& member : *given.object()) {
        if (member.second.is_null()) continue;
        const auto* const key = std::ranges::find_if(
            known, [&](const char* one) { return ::strcasecmp(one, member.first.c_str()) == 0; });
        const std::string opening = what + " has the key " + drover::quoted(member.first);
        if (key == known.end())
            throw CommandError{opening + "; its keys are " + joined(known, ", ")};
        if (json.find(*key) != nullptr) throw CommandError{opening + " twice; write it once"};
        json.set(*key, member.second);
    }
    return json;
}

JsonValue variable_in_json(const std::string& name, const std::string& source_text) {
    auto given = or_fail(parse_json_file(name, source_text));
    JsonValue json = with_known_keys(given, name + ": the variable",
                                     {"Namespace", "Path", "Items", "Lock", "CreateIndex",
                                      "ModifyIndex", "CreateTime", "ModifyTime"});
    if (const JsonValue* const lock = json.find("Lock"))
        with_known_keys(*lock, name + ": Lock", {"ID", "TTL", "LockDelay"});
    if (json.find("Items") == nullptr) json.set("Items", JsonValue::Object{});
    for (const auto& [key, value] : *json.object()) {
        const bool is_text = key == "Path" || key == "Namespace";
        const char* expected = nullptr;
        if (is_text && value.text() == nullptr) expected = "a string";
        if (key == "Items" && value.object() == nullptr) expected = "an object";
        if (key == "ModifyIndex" && value.integer() == nullptr) expected = "a whole number";
        if (expected == nullptr) continue;
        throw CommandError{name + ": " + key + " must be " + expected + ", not " + value.kind()};
    }
    return json;
}

std::string item_key_as_hcl(const std::string& key) {
    const auto is_of_a_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
    const bool is_name = std::isalpha(static_cast<unsigned char>(key[0])) != 0 &&
                         std::ranges::all_of(key, is_of_a_name);
    const bool is_keyword = key == "true" || key == "false" || key == "null" || key == "for";
    return is_name && !is_keyword ? key : schema::print_json(key);
}

std::string variable_as_hcl(const JsonValue& json) {
    // HCL strings use the same escapes as JSON strings.
    std::string out = "namespace    = " + schema::print_json(text(json, "Namespace")) +
                      "\npath         = " + schema::print_json(text(json, "Path")) + "\n";
    for (const auto& [key, name] :
         {std::pair{"create_index", "CreateIndex"}, std::pair{"modify_index", "ModifyIndex"},
          std::pair{"create_time ", "CreateTime"}, std::pair{"modify_time ", "ModifyTime"}})
        out += std::string{key} + " = " + std::to_string(integer(json, name)) + "\n";
    out += "\nitems = {\n";
    for (const auto& [key, value] : object(json, "Items"))
        out += "  " + item_key_as_hcl(key) + " = " + schema::print_json(value) + "\n";
    return out + "}\n";
}

// Nomad indents a variable's JSON by two spaces, and all other JSON by four.
std::string variable_as_json(JsonValue json) {
    if (json.find("Items") == nullptr) json.set("Items", JsonValue{});
    std::string out;
    std::istringstream lines{schema::print_json(json, true)};
    for (std::string line; std::getline(lines, line);)
        out += line.substr(std::min(line.find_first_not_of(' '), line.size()) / 2) + "\n";
    return out;
}

std::string variable_as_table(const JsonValue& json) {
    std::vector<std::pair<std::string, std::string>> head{
        {"Namespace", text(json, "Namespace")},
        {"Path", text(json, "Path")},
        {"Create Time", time_text(integer(json, "CreateTime"))}};
    if (integer(json, "ModifyTime") != integer(json, "CreateTime"))
        head.emplace_back("Modify Time", time_text(integer(json, "ModifyTime")));
    head.emplace_back("Check Index", std::to_string(integer(json, "ModifyIndex")));
    return key_values(head) + "\nItems\n" + members_text(json, "Items");
}

}  // namespace

bool names_variable_file(const std::string& argument) {
    return argument == "-" || argument.starts_with('@');
}

JsonValue read_variable_file(const std::string& argument, const std::string& format) {
    if (!format.empty() && format != "hcl" && format != "json")
        throw CommandError{"-in=\"" + format + "\": write hcl or json"};
    const std::string name = argument == "-" ? argument : argument.substr(1);
    const std::string source = or_fail(read_source(name));
    if (source.find_first_not_of(" \t\r\n") == std::string::npos)
        throw CommandError{name + ": the file is empty"};
    const bool is_json = format.empty() ? is_json_file(source) : format == "json";
    return is_json ? variable_in_json(name, source) : variable_in_hcl(name, source);
}

std::string variable_format(const Flags& flags, const std::vector<std::string>& formats,
                            const std::string& on_terminal) {
    const bool has_template = flags.value("template") != nullptr;
    const std::string* const told = flags.value("out");
    if (told == nullptr && has_template) return "go-template";
    if (told == nullptr) return os::is_terminal(STDOUT_FILENO) ? on_terminal : "json";
    if (std::ranges::count(formats, *told) == 0)
        throw CommandError{"-out=\"" + *told + "\": write one of " + joined(formats, ", ")};
    if (has_template != (*told == "go-template"))
        throw CommandError{"-out=go-template and -template must be used together"};
    return *told;
}

int print_variable(const Flags& flags, const std::string& format, const JsonValue& json) {
    if (format == "json") raw_output() << json_for_terminal(variable_as_json(json));
    if (format == "hcl") raw_output() << json_for_terminal(variable_as_hcl(json));
    if (format == "table") std::cout << variable_as_table(json);
    if (format != "go-template") return 0;
    const auto rendered = or_fail(render_template(*flags.value("template"), json), "-template");
    raw_output() << rendered << "\n";
    return 0;
}

std::string variable_target(const std::string& path) {
    std::string target = "/v1/var/";
    for (const char c : trimmed(path, " /")) target += c == '/' ? "/" : segment(std::string(1, c));
    return target;
}

std::optional<std::string> body_with_status(const Error& error, unsigned status) {
    const std::string opening = "Unexpected response code: " + std::to_string(status) + " (";
    const std::string& message = error.message;
    if (!message.starts_with(opening)) return std::nullopt;
    return message.substr(opening.size(), message.rfind(')') - opening.size());
}

}  // namespace drover::agent::cli
