// `alloc fs`: lists and prints the files in an allocation directory.
#include <algorithm>
#include <charconv>
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::int64_t tail_lines = 10;
// The search for the last lines of a file stops after this many bytes.
constexpr std::int64_t tail_bytes_max = std::int64_t{64} << 20;

// Replaces control characters. Tasks choose their file names, which could hold terminal escapes.
std::string printable(std::string name) {
    std::ranges::replace_if(
        name, [](char one) { return static_cast<unsigned char>(one) < 0x20 || one == 0x7f; }, '?');
    return name;
}

Row row_of(const JsonValue& file, bool exact) {
    const std::string name = printable(text(file, "Name")) + (truth(file, "IsDir") ? "/" : "");
    const std::string type = text(file, "ContentType");
    const std::string modified = text(file, "ModTime");
    const std::int64_t size = integer(file, "Size");
    return {text(file, "FileMode"), exact ? std::to_string(size) : bytes_text(size),
            exact ? modified : time_text(schema::from_rfc3339(modified).value_or(0)),
            type.empty() ? "-" : type, name};
}

int print_files(const Invocation& invocation, const JsonValue::Array& files) {
    const bool exact = invocation.flags.on("H");
    std::vector<Row> rows{{"Mode", "Size", "Modified Time", "Content Type", "Name"}};
    for (const JsonValue& file : files) rows.push_back(row_of(file, exact));
    std::cout << columns(rows);
    return 0;
}

// Parses a flag's value as a count. Prints an error and returns nullopt if the value is invalid.
std::optional<std::int64_t> count_of(const Invocation& invocation, const char* flag,
                                     std::int64_t absent) {
    const std::string* const given = invocation.flags.value(flag);
    if (given == nullptr) return absent;
    std::int64_t count = 0;
    const char* const end = given->data() + given->size();
    const auto [stop, error] = std::from_chars(given->data(), end, count);
    if (error == std::errc{} && stop == end && count >= 0) return count;
    report_error(std::string{"-"} + flag + " must be a number of 0 or more, not \"" + *given +
                 "\"");
    return std::nullopt;
}

// Returns the offset at which the last `lines` lines of the file begin.
Result<std::int64_t> start_of_lines(ApiClient& api, const std::string& allocation,
                                    const std::string& path, std::int64_t size,
                                    std::int64_t lines) {
    if (lines == 0) return size;
    for (std::int64_t back = 4096;; back *= 8) {
        const std::int64_t start = std::max<std::int64_t>(size - back, 0);
        std::string bytes;
        const auto read = api.stream("/v1/client/fs/readat/" + allocation,
                                     {{"path", path},
                                      {"offset", std::to_string(start)},
                                      {"limit", std::to_string(size - start)}},
                                     [&](std::string_view piece) {
                                         bytes += piece;
                                         return true;
                                     });
        if (!read) return tl::unexpected{read.error()};
        std::size_t at = bytes.size() - (bytes.ends_with('\n') ? 1 : 0);
        std::int64_t left = lines;
        while (left > 0 && at > 0 && at != std::string::npos) {
            at = bytes.rfind('\n', at - 1);
            --left;
        }
        if (left == 0 && at != std::string::npos && bytes[at] == '\n')
            return start + static_cast<std::int64_t>(at) + 1;
        if (start == 0 || back >= tail_bytes_max) return start;
    }
}

int print_content(const Invocation& invocation, const std::string& allocation,
                  const std::string& path, std::int64_t size) {
    const auto lines = count_of(invocation, "n", tail_lines);
    const auto bytes = count_of(invocation, "c", -1);
    if (!lines || !bytes) return 1;
    const bool cuts = invocation.flags.on("tail") || invocation.flags.value("n") != nullptr ||
                      invocation.flags.value("c") != nullptr;
    std::int64_t start = 0;
    if (*bytes >= 0) {
        start = std::max<std::int64_t>(size - *bytes, 0);
    } else if (cuts) {
        const auto found = start_of_lines(*invocation.api, allocation, path, size, *lines);
        if (!found) return report_error("Error reading file: " + found.error().message);
        start = *found;
    }
    const auto done =
        invocation.api->stream("/v1/client/fs/stream/" + allocation,
                               {{"path", path},
                                {"plain", "true"},
                                {"offset", std::to_string(start)},
                                {"follow", invocation.flags.on("f") ? "true" : "false"}},
                               [](std::string_view piece) {
                                   raw_output() << piece << std::flush;
                                   return raw_output().good();
                               });
    return done ? 0 : report_error("Error reading file: " + done.error().message);
}

int alloc_fs(const Invocation& invocation) {
    const auto allocation = allocation_to_act_on(invocation, "alloc fs");
    if (!allocation) return 1;
    const std::string id = text(*allocation, "ID");
    const std::string path = invocation.arguments().size() == 2 ? invocation.arguments()[1] : "/";
    const auto file = invocation.api->get("/v1/client/fs/stat/" + id, {{"path", path}});
    if (!file) return report_error(file.error().message);
    if (invocation.flags.on("stat")) return print_files(invocation, {file->json});
    if (!truth(file->json, "IsDir"))
        return print_content(invocation, id, path, integer(file->json, "Size"));
    const auto files = invocation.api->get("/v1/client/fs/ls/" + id, {{"path", path}});
    if (!files) return report_error("Error listing files: " + files.error().message);
    return print_files(invocation, elements(files->json));
}

}  // namespace

std::vector<Command> alloc_fs_commands() {
    return {{.names = {"alloc fs", "fs"},
             .usage = "[options] <allocation> [path]",
             .summary = "List the files of an allocation, or print one",
             .help = "The path is relative to the allocation directory, for example \"alloc/data\" "
                     "or \"TASK/local/app.conf\". A task's secrets cannot be read.",
             .flags = {{"stat", false, "show the file's metadata instead of its content"},
                       {"f", false, "keep streaming data that is appended to the file"},
                       {"tail", false, "print only the last 10 lines"},
                       {"n", true, "print only this many lines from the end of the file"},
                       {"c", true, "print only this many bytes from the end of the file"},
                       {"H", false,
                        "print machine-readable output: sizes in bytes and full timestamps"},
                       for_job_flag,
                       of_group_flag,
                       verbose_flag},
             .arguments = {1, 2},
             .run = alloc_fs}};
}

}  // namespace drover::agent::cli
