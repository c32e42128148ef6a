#include "agent/cli/files/job_file.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "agent/cli/files/json_file.hpp"
#include "agent/job_functions/file_set.hpp"
#include "agent/job_functions/host_inputs.hpp"
#include "engine/hcl/encoding.hpp"
#include "io/os/process.hpp"

namespace drover::agent::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t file_size_max = jobspec::text_size_max;

// All of it, or a byte more than is allowed: the rest of an endless one is not waited for.
std::string read_bounded(std::istream& in) {
    std::string text(file_size_max + 1, '\0');
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(in.gcount()));
    return text;
}

}  // namespace

Result<std::string> read_text(const std::string& path) {
    std::string text;
    if (path == "-") {
        static const std::string all = read_bounded(std::cin);  // it can be read but once
        text = all;
    } else {
        std::error_code error;
        if (fs::is_directory(path, error))
            return fail(Errc::invalid_argument, path + ": is a directory; name a file");
        if (!fs::exists(path, error) && !error)
            return fail(Errc::not_found, path + ": there is no such file");
        std::ifstream in{path, std::ios::binary};
        if (!in)
            return fail(Errc::not_found,
                        path + ": cannot be read; check the path and its permissions");
        text = read_bounded(in);
    }
    if (text.size() > file_size_max) {
        return fail(Errc::invalid_argument, path + ": larger than " +
                                                std::to_string(file_size_max >> 20U) +
                                                " MiB, which is the most that servers accept");
    }
    return text;
}

Result<std::string> read_source(const std::string& path) {
    auto bytes = read_text(path);
    if (!bytes) return tl::unexpected{bytes.error()};
    auto text = hcl::utf8_text(std::move(*bytes));
    if (!text) return fail(Errc::invalid_argument, path + ": " + text.error());
    return std::move(*text);
}

namespace {

Result<jobspec::Parsed> read_json_job(const std::string& path, const std::string& text,
                                      const Flags& flags) {
    for (const char* flag : {"var", "var-file"}) {
        if (flags.values(flag).empty()) continue;
        return fail(Errc::invalid_argument, path + " holds JSON, which has no variables: leave -" +
                                                flag + " out, or write the job in HCL");
    }
    if (!is_json_file(text) && text.find("job") != std::string::npos) {
        return fail(Errc::invalid_argument, path + " is not JSON: leave -json out to read HCL");
    }
    auto job = jobspec::parse_json(text);
    if (job) return std::move(*job);
    const bool is_malformed = !schema::parse_json(text);
    return fail(Errc::invalid_argument, path + ": " + job.error().message +
                                            (is_malformed ? likely_json_mistake(text) : ""));
}

Result<jobspec::VariableInputs> read_variables(const Flags& flags) {
    jobspec::VariableInputs variables;
    constexpr std::string_view prefix = "NOMAD_VAR_";
    for (char** one = os::environment_block(); *one != nullptr; ++one) {
        const std::string_view pair{*one};
        const auto equals = pair.find('=');
        if (!pair.starts_with(prefix) || equals == std::string_view::npos) continue;
        variables.env.emplace_back(pair.substr(prefix.size(), equals - prefix.size()),
                                   pair.substr(equals + 1));
    }
    for (const auto& file : flags.values("var-file")) {
        auto text = read_source(file);
        if (!text) return tl::unexpected{text.error()};
        variables.files.push_back({file, std::move(*text)});
    }
    for (const auto& assignment : flags.values("var")) {
        const auto equals = assignment.find('=');
        if (equals == std::string::npos || equals == 0) {
            return fail(Errc::invalid_argument, "-var \"" + assignment + "\": write name=value");
        }
        variables.flags.emplace_back(assignment.substr(0, equals), assignment.substr(equals + 1));
    }
    variables.strict = flags.on("hcl2-strict", true);
    return variables;
}

// A path that a job names is looked for beside the job file, then from where the command runs.
std::string found_path(const std::string& path, const fs::path& folder,
                       const jobspec::FileInputs& files) {
    if (path == "~" || path.starts_with("~/")) return files.home_directory + path.substr(1);
    std::error_code error;
    const fs::path beside = folder / path;
    return fs::exists(beside, error) ? beside.string() : path;
}

// Reads what an evaluation asked for; false when there was nothing that could be read.
Result<bool> provide(const jobspec::Diagnostics& diagnostics, const fs::path& folder,
                     jobspec::FileInputs& files) {
    bool provided = false;
    for (const auto& diagnostic : diagnostics) {
        if (!diagnostic.need) continue;
        const hcl::HostNeed& need = *diagnostic.need;
        const std::string path = found_path(need.path, folder, files);
        std::error_code error;
        if (need.kind == hcl::HostNeed::Kind::file_set) {
            auto names = file_set(path, need.pattern);
            if (!names) return tl::unexpected{names.error()};
            files.file_sets[{need.path, need.pattern}] = std::move(*names);
        } else if (fs::exists(path, error)) {
            auto text = read_text(path);
            if (!text) return tl::unexpected{text.error()};
            files.files[need.path] = std::move(*text);
        } else {
            files.files[need.path] = std::nullopt;
        }
        provided = true;
    }
    return provided;
}

}  // namespace

Result<jobspec::Parsed> read_job_file(const std::string& path, const Flags& flags) {
    auto text = read_source(path);
    if (!text) return tl::unexpected{text.error()};
    if (flags.on("json") || is_json_file(*text)) return read_json_job(path, *text, flags);
    const auto variables = read_variables(flags);
    if (!variables) return tl::unexpected{variables.error()};
    jobspec::FileInputs files = host_inputs();
    std::error_code ignored;
    files.working_directory = fs::current_path(ignored).string();
    if (const char* home = std::getenv("HOME")) files.home_directory = home;
    const fs::path folder = path == "-" ? fs::path{} : fs::path{path}.parent_path();
    // A job asks for a file by failing without it; each round provides what the last one asked for.
    while (true) {
        auto parsed = jobspec::parse_hcl({path, *text}, *variables, files);
        if (parsed) return std::move(*parsed);
        const auto provided = provide(parsed.error(), folder, files);
        if (!provided) return tl::unexpected{provided.error()};
        if (!*provided) return fail(Errc::invalid_argument, hcl::to_text(parsed.error()));
    }
}

}  // namespace drover::agent::cli
