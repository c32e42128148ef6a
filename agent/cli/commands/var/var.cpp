// `var`: reads, writes, lists and deletes variables.

#include <algorithm>
#include <iostream>
#include <span>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/commands/var/var_text.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/hcl/encoding.hpp"
#include "io/os/file.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* variable_hcl_notes =
    R"(# `drover var put @FILE` writes this variable.
# A path on the command line wins over the one here.
# The tasks of a job may read nomad/jobs/JOB without any policy.
)";
constexpr const char* variable_hcl_example = R"(path      = "path/to/variable"
namespace = "default"

items {
  key1 = "value 1"
  key2 = "value 2"
}
)";
constexpr const char* variable_json_example = R"({
    "Namespace": "default",
    "Path": "path/to/variable",
    "Items": {
        "key1": "value 1",
        "key2": "value 2"
    }
}
)";

// Prints an error. The body of a 409 response is never printed, because it holds the stored items.
int report_variable_error(const std::string& doing, const Error& error,
                          const std::string& check_index) {
    const auto body = body_with_status(error, 409);
    if (!body) return report_error("Error " + doing + " variable: " + error.message);
    const JsonValue stored = schema::parse_json(*body).value_or(JsonValue{});
    const std::string index = std::to_string(integer(stored, "ModifyIndex"));
    if (index == "0") {
        return report_error(check_index.empty() || check_index == "0"
                                ? "Conflict: somebody holds the variable's lock"
                                : "Check-and-Set conflict: the variable is gone, or somebody "
                                  "holds its lock");
    }
    return report_error(
        "Check-and-Set conflict: the variable has modify index " + index + " and not " +
        check_index + "; it was last written at " + time_text(integer(stored, "ModifyTime")) +
        ". Repeat with -check-index=" + index + (doing == "writing" ? ", or with -force" : ""));
}

int var_get(const Invocation& invocation) {
    if (invocation.api->namespace_name() == "*")
        return report_error("The wildcard namespace (\"*\") is not valid for this command.");
    const auto format =
        variable_format(invocation.flags, {"go-template", "hcl", "json", "none", "table"}, "table");
    const auto reply = invocation.api->get(variable_target(invocation.arguments()[0]));
    if (!reply && reply.error().code == Errc::not_found) return report_error("Variable not found");
    if (!reply) return report_error("Error retrieving variable: " + reply.error().message);
    const std::string* const key = invocation.flags.value("item");
    if (key == nullptr) return print_variable(invocation.flags, format, reply->json);
    const JsonValue& item = at(at(reply->json, "Items"), *key);
    if (item.text() == nullptr)
        return report_error("Variable does not contain \"" + *key + "\" item");
    raw_output() << *item.text() << (os::is_terminal(STDOUT_FILENO) ? "\n" : "");
    return 0;
}

// Reads an item's value from a file, byte for byte. A byte-order mark is removed, and UTF-16 with
// such a mark is converted to UTF-8.
std::string read_item_value(const std::string& path) {
    std::string bytes = or_fail(read_text(path));
    if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
        auto text = hcl::utf8_text(std::move(bytes));
        if (!text) throw CommandError{path + ": " + text.error()};
        return std::move(*text);
    }
    return std::string{hcl::without_byte_order_mark(bytes)};
}

// Errors never quote an argument, because the argument may be a secret without its key.
void add_variable_items(std::span<const std::string> arguments, JsonValue& items) {
    for (const std::string& argument : arguments) {
        const std::size_t equals = argument.find('=');
        if (equals == std::string::npos || equals == 0)
            throw CommandError{"an item is not written as key=value"};
        std::string value = argument.substr(equals + 1);
        if (names_variable_file(value)) {
            value = read_item_value(value == "-" ? value : value.substr(1));
        } else if (value.starts_with("\\@")) {
            value.erase(0, 1);
        }
        if (value.empty()) {
            items.remove(argument.substr(0, equals));
        } else {
            items.set(argument.substr(0, equals), std::move(value));
        }
    }
}

JsonValue variable_to_put(const Invocation& invocation) {
    std::span<const std::string> rest = invocation.arguments();
    std::string path;
    if (!names_variable_file(rest.front())) {
        path = rest.front();
        rest = rest.subspan(1);
    }
    JsonValue variable = JsonValue::Object{{"Items", JsonValue::Object{}}};
    if (!rest.empty() && names_variable_file(rest.front())) {
        variable = read_variable_file(rest.front(), invocation.flags.value_or("in", ""));
        rest = rest.subspan(1);
    }
    add_variable_items(rest, *variable.find("Items"));
    // The file's modify index is valid only for the path in the file, so drop it for another path.
    if (!path.empty() && path != text(variable, "Path")) {
        variable.set("Path", path);
        variable.remove("ModifyIndex");
    }
    if (const auto* const given = invocation.flags.value("namespace"))
        variable.set("Namespace", *given);
    if (text(variable, "Path").empty())
        throw CommandError{"there is no path; give one before the file, or in it"};
    if (object(variable, "Items").empty())
        throw CommandError{"there are no items; give key=value, or a file"};
    return variable;
}

int var_put(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const auto format =
        variable_format(flags, {"go-template", "hcl", "json", "none", "table"}, "none");
    std::string check_index = flags.value_or("check-index", "");
    if (flags.on("force") && !check_index.empty())
        return report_error("-force and -check-index exclude each other; leave one of them out");
    const JsonValue variable =
        in_context("Error reading the variable", [&] { return variable_to_put(invocation); });
    if (!flags.on("force") && check_index.empty())
        check_index = std::to_string(integer(variable, "ModifyIndex"));
    Parameters parameters;
    if (!check_index.empty()) parameters.emplace_back("cas", check_index);
    const std::string path = text(variable, "Path");
    if (flags.on("verbose")) {
        std::cerr << "Writing " << object(variable, "Items").size() << " items to \"" << path
                  << "\"" << (check_index.empty() ? "" : " at index " + check_index) << "\n";
    }
    const auto reply = invocation.api->put(variable_target(path), variable, parameters);
    if (!reply) return report_variable_error("writing", reply.error(), check_index);
    const std::int64_t index = integer(reply->json, "ModifyIndex");
    if (format == "none") {
        std::cout << (index == integer(reply->json, "CreateIndex") ? "Created" : "Updated")
                  << " variable \"" << path << "\" with modify index " << index << "\n";
    }
    return print_variable(flags, format, reply->json);
}

JsonValue with_sorted_members(const JsonValue::Array& objects) {
    JsonValue::Array sorted;
    for (const JsonValue& one : objects) {
        JsonValue::Object members = one.object() != nullptr ? *one.object() : JsonValue::Object{};
        std::ranges::sort(members, {}, &JsonValue::Member::first);
        sorted.emplace_back(std::move(members));
    }
    return sorted;
}

int var_list(const Invocation& invocation) {
    const auto format =
        variable_format(invocation.flags, {"go-template", "json", "table", "terse"}, "table");
    Parameters parameters = paging(invocation.flags);
    if (!invocation.arguments().empty())
        parameters.emplace_back("prefix", invocation.arguments()[0]);
    const bool is_paged = invocation.flags.value("per-page") != nullptr;
    const Reply reply =
        or_fail(invocation.api->get("/v1/vars", parameters), "Error retrieving vars");
    if (format == "json") {
        const JsonValue list = with_sorted_members(elements(reply.json));
        const JsonValue meta = JsonValue::Object{{"KnownLeader", reply.known_leader},
                                                 {"LastIndex", reply.index},
                                                 {"NextToken", reply.next_token}};
        return is_paged ? print(JsonValue::Object{{"Data", list}, {"QueryMeta", meta}})
                        : print(list);
    }
    std::vector<Row> rows{{"Namespace", "Path", "Last Updated"}};
    for (const JsonValue& one : elements(reply.json)) {
        rows.push_back(
            {text(one, "Namespace"), text(one, "Path"), time_text(integer(one, "ModifyTime"))});
        if (format != "terse") continue;
        if (invocation.api->namespace_name() == "*") std::cout << rows.back()[0] << "  ";
        std::cout << rows.back()[1] << "\n";
    }
    if (format == "table")
        std::cout << (rows.size() > 1 ? columns(rows) : "No matching variables found\n");
    if (!reply.next_token.empty()) std::cerr << "Next page token: " << reply.next_token << "\n";
    return format == "table" ? 0 : print_variable(invocation.flags, format, reply.json);
}

int var_purge(const Invocation& invocation) {
    const std::string& path = invocation.arguments()[0];
    const std::string check_index = invocation.flags.value_or("check-index", "");
    Parameters parameters;
    if (!check_index.empty()) parameters.emplace_back("cas", check_index);
    const auto reply = invocation.api->remove(variable_target(path), parameters);
    if (!reply && !body_with_status(reply.error(), 204))
        return report_variable_error("purging", reply.error(), check_index);
    std::cout << "Successfully purged variable \"" << path << "\"!\n";
    return 0;
}

int var_init(const Invocation& invocation) {
    const std::string format = invocation.flags.value_or("out", "hcl");
    if (format != "hcl" && format != "json")
        return report_error("-out=\"" + format + "\": write hcl or json");
    const std::string name =
        invocation.arguments().empty() ? "spec.nv." + format : invocation.arguments()[0];
    const std::string example = format == "json"
                                    ? variable_json_example
                                    : std::string{variable_hcl_notes} + variable_hcl_example;
    // Only the owner may read the file, because the user will put secrets into it.
    const int file = os::open_file(name, O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (file < 0 && errno == EEXIST)
        return report_error("'" + name + "' already exists; remove it or give another name");
    const bool is_written = os::write_some(file, example.data(), example.size()) ==
                            static_cast<ssize_t>(example.size());
    if (file < 0 || ::close(file) != 0 || !is_written)
        return report_error("Failed to write '" + name + "'; check that the directory is writable");
    if (!invocation.flags.on("quiet"))
        std::cout << "Example variable specification written to " << name << "\n";
    return 0;
}

constexpr FlagSpec variable_template_flag{"template", true, "Go template for -out=go-template"};
constexpr FlagSpec variable_index_flag{
    "check-index", true,
    "proceed only if the variable has this modify index; 0 means that the variable must not exist"};

}  // namespace

std::vector<Command> var_commands() {
    return {
        {.names = {"var put"},
         .usage = "[options] [<path>] [@<file> | -] [<key>=<value>]...",
         .summary = "Create or replace a variable",
         .help =
             "The given items replace all stored items of the variable. Write a value as @FILE to "
             "read it from a file, or as - to read it from standard input. An empty value removes "
             "that item from the items in the variable file. To overwrite an existing variable, "
             "pass -check-index, -force, or a variable file with the current modify index.",
         .flags =
             {variable_index_flag,
              {"force", false, "overwrite the variable without checking its modify index"},
              {"in", true,
               "format of the variable file: hcl or json (default: detected from the content)"},
              {"out", true,
               "output format: none, json, table, hcl or go-template (default: none on a terminal, "
               "otherwise json)"},
              variable_template_flag,
              {"verbose", false, "print the path and the number of items to standard error"},
              ui_flag},
         .arguments = {1, SIZE_MAX},
         .run = var_put},
        {.names = {"var get"},
         .usage = "[options] <path>",
         .summary = "Show a variable with its items",
         .flags = {{"item", true, "print only the value of this item"},
                   {"out", true,
                    "output format: table, json, hcl, go-template or none (default: table on a "
                    "terminal, otherwise json)"},
                   variable_template_flag,
                   ui_flag},
         .run = var_get},
        {.names = {"var list"},
         .usage = "[options] [prefix]",
         .summary = "List variables, without their items",
         .flags = {{"out", true,
                    "output format: table, json, terse or go-template (default: table on a "
                    "terminal, otherwise json)"},
                   variable_template_flag,
                   filter_flag,
                   per_page_flag,
                   page_token_flag,
                   ui_flag},
         .run = var_list},
        {.names = {"var purge"},
         .usage = "[options] <path>",
         .summary = "Remove a variable",
         .flags = {variable_index_flag},
         .run = var_purge},
        {.names = {"var init"},
         .usage = "[options] [filename]",
         .summary = "Write an example variable file",
         .help = "The file is spec.nv.hcl unless another name is given. An existing file is never "
                 "overwritten.",
         .flags = {{"out", true, "format of the file: hcl (default) or json"},
                   {"quiet", false, "print nothing"}},
         .run = var_init,
         .uses_api = false},
    };
}

}  // namespace drover::agent::cli
