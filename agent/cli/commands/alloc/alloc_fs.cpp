// `alloc fs`: lists and prints the files in an allocation directory.
#include <algorithm>
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/allocations/tail.hpp"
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

int print_content(const Invocation& invocation, const std::string& allocation,
                  const std::string& path, std::int64_t size) {
    const auto start_of = [&](std::int64_t bytes) { return size - std::min(bytes, size); };
    const auto tail =
        or_fail(tail_bytes(invocation.flags,
                           [&](std::int64_t bytes, const auto& receiver) {
                               return invocation.api->stream(
                                   "/v1/client/fs/readat/" + allocation,
                                   {{"path", path},
                                    {"offset", std::to_string(start_of(bytes))},
                                    {"limit", std::to_string(size - start_of(bytes))}},
                                   receiver);
                           }),
                "Error reading file");
    const std::int64_t start = start_of(tail.value_or(size));
    const auto done =
        invocation.api->stream("/v1/client/fs/stream/" + allocation,
                               {{"path", path},
                                {"plain", "true"},
                                {"offset", std::to_string(start)},
                                {"follow", invocation.flags.on("f") ? "true" : "false"}},
                               write_chunk);
    return done ? 0 : report_error("Error reading file: " + done.error().message);
}

int alloc_fs(const Invocation& invocation) {
    const JsonValue allocation = allocation_to_act_on(invocation, "alloc fs");
    const std::string id = text(allocation, "ID");
    const std::string path = invocation.arguments().size() == 2 ? invocation.arguments()[1] : "/";
    const Reply file = or_fail(invocation.api->get("/v1/client/fs/stat/" + id, {{"path", path}}));
    if (invocation.flags.on("stat")) return print_files(invocation, {file.json});
    if (!truth(file.json, "IsDir"))
        return print_content(invocation, id, path, integer(file.json, "Size"));
    const Reply files = or_fail(invocation.api->get("/v1/client/fs/ls/" + id, {{"path", path}}),
                                "Error listing files");
    return print_files(invocation, elements(files.json));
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
             .run = alloc_fs}};
}

}  // namespace drover::agent::cli
