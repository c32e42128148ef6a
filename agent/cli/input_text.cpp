// Implements input_text.hpp.
#include "agent/cli/input_text.hpp"

#include <filesystem>

#include "engine/base/text.hpp"
#include "engine/schema/wire/decoding.hpp"

namespace drover::agent::cli {
namespace {

// Returns true if the argument is "FILE", "@FILE" or "key=@FILE" and that file exists.
bool names_existing_file(const std::string& argument) {
    std::error_code ignored;
    if (std::filesystem::exists(argument, ignored)) return true;
    const std::size_t mark = argument.find('@');
    return mark != std::string::npos && is_utf8(std::string_view{argument}.substr(0, mark)) &&
           std::filesystem::exists(argument.substr(mark + 1), ignored);
}

Result<void> check_argument(const std::string& name, const std::string& value) {
    const auto invalid = schema::describe_invalid_utf8(value);
    if (!invalid || names_existing_file(value)) return {};
    return fail(Errc::invalid_argument, name + " is not valid UTF-8 (" + *invalid +
                                            "); set the terminal or script to UTF-8");
}

struct InvalidMember {
    std::string path;
    std::string problem;
};

std::optional<InvalidMember> find_invalid_member(const schema::JsonValue& json) {
    if (json.text() != nullptr) {
        if (auto problem = schema::describe_invalid_utf8(*json.text()))
            return InvalidMember{"", std::move(*problem)};
    } else if (const auto* const items = json.array()) {
        for (std::size_t i = 0; i < items->size(); ++i) {
            if (const auto found = find_invalid_member((*items)[i]))
                return InvalidMember{"[" + std::to_string(i) + "]" + found->path, found->problem};
        }
    } else if (const auto* const members = json.object()) {
        for (const auto& [key, value] : *members) {
            if (auto problem = schema::describe_invalid_utf8(key))
                return InvalidMember{"." + key, std::move(*problem)};
            if (const auto found = find_invalid_member(value))
                return InvalidMember{"." + key + found->path, found->problem};
        }
    }
    return std::nullopt;
}

}  // namespace

Result<void> check_argument_text(const Command& command, const Flags& flags) {
    for (const FlagSpec& flag : flags_of(command)) {
        // Skip output paths: they may hold any bytes, but do not exist yet.
        if (flag.name.ends_with("-dir") || flag.name == "output") continue;
        for (const std::string& value : flags.values(flag.name)) {
            if (auto valid = check_argument("-" + std::string{flag.name}, value); !valid)
                return valid;
        }
    }
    if (command.usage.ends_with("[file]") || command.usage.ends_with("[filename]")) return {};
    const std::vector<std::string>& arguments = flags.positional();
    // `var lock` passes the arguments after the first to a local program, so they are not checked.
    const bool runs_local_program = command.names.front() == "var lock";
    for (std::size_t i = 0; i < arguments.size() && (i == 0 || !runs_local_program); ++i) {
        if (auto valid = check_argument("argument " + std::to_string(i + 1), arguments[i]); !valid)
            return valid;
    }
    return {};
}

Result<std::string> request_body(const schema::JsonValue& body) {
    const auto invalid = find_invalid_member(body);
    if (!invalid) return schema::print_json(body);
    const std::string& path = invalid->path;
    return fail(Errc::invalid_argument, path.substr(path.starts_with('.') ? 1 : 0) +
                                            " is not valid UTF-8 (" + invalid->problem +
                                            "); convert it to UTF-8, or binary data to base64");
}

}  // namespace drover::agent::cli
