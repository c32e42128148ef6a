// `fmt`: rewrites job files and configuration files in the canonical HCL format.

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/hcl_layout.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/text/output.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

namespace fs = std::filesystem;

bool has_hcl_ending(const fs::path& path) {
    return path.extension() == ".hcl" || path.extension() == ".nomad";
}

// Replaces the file atomically, so a full disk leaves the old content intact. Symbolic links, the
// mode and the owner are preserved.
Result<void> replace_content(const std::string& path, const std::string& content) {
    const auto failed = [&] {
        return fail(Errc::internal, path + ": cannot be written: " + std::strerror(errno));
    };
    std::error_code error;
    const std::string real = fs::canonical(path, error).string();
    const auto before = os::status_of(real);
    if (!before || ::access(real.c_str(), W_OK) != 0) return failed();
    const std::string part =
        real + "." + std::to_string(io::entropy_seed().value_or(0) % 1'000'000);
    const drivers::UniqueFd file{
        os::open_file(part, O_WRONLY | O_CREAT | O_EXCL, before->mode & 0777U)};
    if (!file.valid()) return failed();
    // Only root may change a file's owner. Other users can preserve only the group.
    os::set_owner(file.get(), os::is_root() ? before->user : os::same_owner, before->group);
    Result<void> done;
    if (!drivers::write_fully(file.get(), content, part) ||
        !os::set_mode(file.get(), before->mode) || !os::sync_file(file.get()) ||
        !os::rename_file(part, real)) {
        done = failed();
        os::remove_file(part);
    }
    return done;
}

int format_file(const Flags& flags, const std::string& path) {
    const auto source = read_text(path);
    if (!source) return report_error(source.error().message);
    if (source->starts_with("\xFF\xFE") || source->starts_with("\xFE\xFF"))
        return report_error(path + ": is saved as UTF-16; save it as UTF-8 to have it formatted");
    const bool is_piped = path == "-", checks = flags.on("check");
    const auto formatted = lay_out_hcl(*source, is_piped ? "<stdin>" : path);
    if (!formatted) return report_error(formatted.error().message);
    const bool lists = flags.on("list", true) && !is_piped;
    const bool writes = flags.on("write", true) && !is_piped && !checks;
    const bool differs = *formatted != *source;
    if (differs && lists) std::cout << path << "\n";
    if (!lists && !writes && (is_piped || !checks)) raw_output() << *formatted;
    if (differs && writes) {
        const auto written = replace_content(path, *formatted);
        if (!written) return report_error(written.error().message);
    }
    return differs && checks ? 1 : 0;
}

int format_folder(const Flags& flags, const fs::path& folder) {
    std::error_code error;
    std::vector<fs::path> inside;
    for (fs::directory_iterator one{folder, error}, end; !error && one != end; one.increment(error))
        inside.push_back(one->path().lexically_normal());
    if (error) return report_error(folder.string() + ": cannot be listed: " + error.message());
    std::ranges::sort(inside);
    int code = 0;
    for (const fs::path& path : inside) {
        if (path.filename().string().starts_with('.')) continue;
        if (flags.on("recursive") && fs::is_directory(fs::symlink_status(path, error))) {
            code |= format_folder(flags, path);
        } else if (has_hcl_ending(path) && fs::is_regular_file(path, error)) {
            code |= format_file(flags, path.string());
        }
    }
    return code;
}

int format_paths(const Invocation& invocation) {
    if (invocation.arguments().empty()) return format_folder(invocation.flags, ".");
    int code = 0;
    for (const std::string& path : invocation.arguments()) {
        std::error_code error;
        if (path != "-" && fs::is_directory(path, error)) {
            code |= format_folder(invocation.flags, path);
        } else if (path == "-" || has_hcl_ending(path) || !fs::exists(path, error)) {
            code |= format_file(invocation.flags, path);
        } else {
            code |= report_error(path + ": only .hcl and .nomad files are formatted; give others " +
                                 "on standard input, with the path -");
        }
    }
    return code;
}

}  // namespace

std::vector<Command> fmt_commands() {
    return {{.names = {"fmt"},
             .usage = "[options] [path]...",
             .summary = "Format job files and configuration files",
             .help = "Each path is a file, a directory, or - for standard input. The default is "
                     "the current directory. In a directory, the command formats the files that "
                     "end in .hcl or .nomad. Only indentation and spacing change; strings, "
                     "heredocs, comments and line endings are preserved.",
             .exits = "0 success, 1 an error occurred or -check found an unformatted file",
             .flags = {{"check", false, "change nothing, and fail if a file is not formatted"},
                       {"list", false, "print the names of unformatted files (default true)"},
                       {"write", false,
                        "overwrite the files (default true); -list=false -write=false prints the "
                        "result instead"},
                       {"recursive", false, "also format the files in subdirectories"}},
             .arguments = {0, 100'000},
             .run = format_paths,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
