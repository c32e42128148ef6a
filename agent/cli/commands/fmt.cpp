// `fmt`: job files and configuration in the usual layout.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/hcl_layout.hpp"
#include "agent/cli/job_file.hpp"
#include "agent/cli/output.hpp"

namespace drover::agent::cli {
namespace {

namespace fs = std::filesystem;

bool has_hcl_ending(const fs::path& path) {
    return path.extension() == ".hcl" || path.extension() == ".nomad";
}

// A full disk leaves the old content. Links, mode and owner stay.
Result<void> replace_content(const std::string& path, const std::string& content) {
    const auto failed = [&] {
        return fail(Errc::internal, path + ": cannot be written: " + std::strerror(errno));
    };
    std::error_code error;
    const std::string real = fs::canonical(path, error).string();
    struct stat before{};
    if (::stat(real.c_str(), &before) != 0 || ::access(real.c_str(), W_OK) != 0) return failed();
    std::string part = real + "." + std::string(6, 'X');
    const int file = ::mkstemp(part.data());
    if (file < 0) return failed();
    std::ofstream out{part, std::ios::binary};
    out << content << std::flush;
    // Only root may give a file away; for other users the group is what can be kept.
    const uid_t owner = ::geteuid() == 0 ? before.st_uid : ::geteuid();
    [[maybe_unused]] const int is_given = ::fchown(file, owner, before.st_gid);
    Result<void> done;
    if (!out || ::fchmod(file, before.st_mode & 07777) != 0 || ::fsync(file) != 0 ||
        ::rename(part.c_str(), real.c_str()) != 0) {
        done = failed();
        ::unlink(part.c_str());
    }
    ::close(file);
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
             .summary = "Format job files and configuration",
             .help = "A path is a file, a folder (by default this one), or - for standard input. "
                     "In a folder, the files that end in .hcl or .nomad are formatted. Only "
                     "indentation and spacing change: strings, heredocs, comments and line ends "
                     "stay as they are.",
             .exits = "0 done, 1 error or, with -check, a file that is not formatted",
             .flags = {{"check", false, "change nothing, and fail if a file is not formatted"},
                       {"list", false, "print the names of files that differ (default true)"},
                       {"write", false,
                        "overwrite the files (default true); with -list=false -write=false the "
                        "result is printed"},
                       {"recursive", false, "format the folders inside a folder too"}},
             .arguments = {0, 100'000},
             .run = format_paths,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
