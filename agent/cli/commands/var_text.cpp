// See var_text.hpp.
#include "agent/cli/commands/var_text.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <map>
#include <sstream>

#include "agent/api/body.hpp"
#include "agent/cli/go_template.hpp"
#include "agent/cli/job_file.hpp"
#include "agent/cli/output.hpp"
#include "agent/cli/text.hpp"
#include "agent/config_block.hpp"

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

// A diagnostic goes on to quote the file's line, which may hold a secret.
tl::unexpected<Error> without_source(const std::string& diagnostic) {
    return fail(Errc::invalid_argument, diagnostic.substr(0, diagnostic.find('\n')));
}

Result<JsonValue> variable_in_hcl(const std::string& name, const std::string& source_text) {
    const auto file = hcl::parse(source_text, name, hcl::Dialect::config);
    if (!file) return without_source(hcl::to_text(file.error()));
    const auto values = hcl::to_value(*file);
    if (!values) return without_source(hcl::to_text(values.error()));
    try {
        const ConfigSource source{name, &*file};
        ConfigBlock root{source, {}, hcl::as_one_object(*values).value_or(hcl::Object{})};
        return variable_in_block(root);
    } catch (const ConfigError& error) {
        return without_source(error.message);
    }
}

Result<JsonValue> variable_in_json(const std::string& name, const std::string& source_text) {
    const auto given = schema::parse_json(source_text);
    if (!given) return fail(Errc::invalid_argument, name + ": " + given.error().message);
    JsonValue json{JsonValue::Object{}};
    std::size_t known = 0;
    for (const char* key : {"Namespace", "Path", "ModifyIndex", "Items", "Lock", "CreateIndex",
                            "CreateTime", "ModifyTime"}) {
        const JsonValue* const value = member_of(*given, key);
        if (value == nullptr) continue;
        json.set(key, *value);
        ++known;
    }
    if (at(json, "Items").is_null()) json.set("Items", JsonValue::Object{});
    const auto is_set = [](const JsonValue::Member& member) { return !member.second.is_null(); };
    if (given->object() == nullptr || at(json, "Items").object() == nullptr ||
        static_cast<std::size_t>(std::ranges::count_if(*given->object(), is_set)) != known) {
        return fail(Errc::invalid_argument,
                    name +
                        ": a variable is an object with Path, Namespace and the object Items, "
                        "and has no other keys; `drover var init -out=json` writes one");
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
    // HCL's strings have JSON's escapes.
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

// Nomad indents a variable by two blanks, and all other JSON by four.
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
    std::vector<std::pair<std::string, std::string>> items;
    for (const auto& [key, value] : object(json, "Items"))
        items.emplace_back(key, value.text() != nullptr ? *value.text() : "");
    return key_values(head) + "\nItems\n" + key_values(items);
}

}  // namespace

bool names_variable_file(const std::string& argument) {
    return argument == "-" || argument.starts_with('@');
}

Result<JsonValue> read_variable_file(const std::string& argument, const std::string& format) {
    if (!format.empty() && format != "hcl" && format != "json")
        return fail(Errc::invalid_argument, "-in=\"" + format + "\": write hcl or json");
    const std::string name = argument == "-" ? argument : argument.substr(1);
    const auto source = read_source(name);
    if (!source) return tl::unexpected{source.error()};
    const std::size_t first = source->find_first_not_of(" \t\r\n");
    const bool is_json =
        format.empty() ? first != std::string::npos && (*source)[first] == '{' : format == "json";
    return is_json ? variable_in_json(name, *source) : variable_in_hcl(name, *source);
}

Result<std::string> variable_format(const Flags& flags, const std::vector<std::string>& formats,
                                    const std::string& on_terminal) {
    const bool has_template = flags.value("template") != nullptr;
    const std::string* const told = flags.value("out");
    if (told == nullptr && has_template) return "go-template";
    if (told == nullptr) return ::isatty(STDOUT_FILENO) != 0 ? on_terminal : "json";
    if (std::ranges::count(formats, *told) == 0) {
        std::string all;
        for (const std::string& one : formats) all += (all.empty() ? "" : ", ") + one;
        return fail(Errc::invalid_argument, "-out=\"" + *told + "\": write one of " + all);
    }
    if (has_template != (*told == "go-template"))
        return fail(Errc::invalid_argument, "-out=go-template and -template go together");
    return *told;
}

int print_variable(const Flags& flags, const std::string& format, const JsonValue& json) {
    if (format == "json") raw_output() << variable_as_json(json);
    if (format == "hcl") raw_output() << variable_as_hcl(json);
    if (format == "table") std::cout << variable_as_table(json);
    if (format != "go-template") return 0;
    const auto rendered = render_template(*flags.value("template"), json);
    if (!rendered) return report_error("-template: " + rendered.error().message);
    raw_output() << *rendered << "\n";
    return 0;
}

std::string variable_target(std::string path) {
    path.erase(0, path.find_first_not_of(" /"));
    path.erase(path.find_last_not_of(" /") + 1);
    std::string target = "/v1/var/";
    for (const char c : path) target += c == '/' ? "/" : segment(std::string(1, c));
    return target;
}

std::optional<std::string> body_with_status(const Error& error, unsigned status) {
    const std::string opening = "Unexpected response code: " + std::to_string(status) + " (";
    const std::string& message = error.message;
    if (!message.starts_with(opening)) return std::nullopt;
    return message.substr(opening.size(), message.rfind(')') - opening.size());
}

}  // namespace drover::agent::cli
