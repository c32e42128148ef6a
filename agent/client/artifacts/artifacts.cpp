// See artifacts.hpp.
#include "agent/client/artifacts/artifacts.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "agent/client/task_dir/put_tree.hpp"
#include "drivers/shared/os/user.hpp"
#include "engine/jobspec/hcl/functions/digest.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent {
namespace {

fetch::FetchRequest request_of(const schema::TaskArtifact& artifact, const ArtifactRules& rules) {
    fetch::FetchRequest order;
    order.source = artifact.getter_source();
    for (const auto& pair : artifact.getter_options()) order.options[pair.key()] = pair.value();
    for (const auto& pair : artifact.getter_headers()) order.headers[pair.key()] = pair.value();
    order.mode = artifact.getter_mode() == "file"  ? fetch::Mode::file
                 : artifact.getter_mode() == "dir" ? fetch::Mode::folder
                                                   : fetch::Mode::any;
    order.insecure = artifact.getter_insecure();
    order.seconds = std::chrono::duration_cast<std::chrono::seconds>(rules.http_timeout).count();
    order.download_bytes_max = rules.download_bytes_max;
    order.unpacked_bytes_max = rules.unpacked_bytes_max;
    order.unpacked_files_max = rules.unpacked_files_max;
    return order;
}

// Returns the path of the file that lists the task's completed artifacts. Only the agent writes
// there.
SafePath notes_of(const drivers::AllocDir& directory, const std::string& task) {
    return {directory.shared(), ".artifacts/" + task};
}

std::string mark_of(const fetch::FetchRequest& order, const std::string& destination) {
    const std::string sum = hcl::sha256(to_text(order) + "\n" + destination);
    std::string text;
    for (const char c : sum) {
        constexpr std::string_view digits = "0123456789abcdef";
        text += digits[static_cast<unsigned char>(c) >> 4U];
        text += digits[static_cast<unsigned char>(c) & 15U];
    }
    return text + "\n";
}

// A job may use a local file as a source only if the file lies in its own allocation.
Result<drivers::UniqueFd> open_local(const fetch::Source& source,
                                     const drivers::AllocDir& directory, const std::string& task,
                                     bool is_root) {
    const auto target = resolve_safe_path(directory, task, source.url, is_root);
    if (!target)
        return fail(
            Errc::invalid_argument,
            target.error().message + "; a job gets files over HTTP, from git, or by a template");
    return open_file(*target);
}

// Resolves the task's user, which may be numeric, as in "1000:1000". Returns nullopt for a name
// that the host does not know.
std::optional<Owner> user_of(const schema::Task& task, bool is_root) {
    const std::string name = task.user().empty() && is_root ? "nobody" : task.user();
    if (const auto ids = drivers::resolve_user(name)) return Owner{ids->user, ids->group};
    Owner owner;
    const char* const end = name.data() + name.size();
    const auto user = std::from_chars(name.data(), end, owner.user);
    if (user.ec != std::errc{} || (user.ptr != end && *user.ptr != ':')) return std::nullopt;
    if (user.ptr != end) std::from_chars(user.ptr + 1, end, owner.group);
    return owner;
}

Result<void> put(const schema::TaskArtifact& artifact, const SafePath& target,
                 const Fetched& fetched, bool moves, std::optional<Owner> owner) {
    if (artifact.getter_mode() == "file")
        return put_only_file(fetched->content(), target, moves, owner);
    return put_tree(fetched->content(), target, moves, owner);
}

// Returns the name of a reserved driver directory that the download contains. Unpacked into the
// task directory, such an archive could forge a driver's records.
std::optional<std::string> forged_folder(const Fetched& fetched) {
    for (const char* name : drivers::driver_folders) {
        if (os::status_of(fetched->content() + "/" + name, os::no_follow)) return name;
    }
    return std::nullopt;
}

std::int64_t seconds_for(const fetch::Source& source, const ArtifactRules& rules) {
    const Duration limit = source.kind == fetch::Source::Kind::git ? rules.git_timeout
                           : source.s3                             ? rules.s3_timeout
                                                                   : rules.http_timeout;
    return std::chrono::duration_cast<std::chrono::seconds>(limit).count();
}

}  // namespace

tl::expected<std::optional<DownloadRequest>, SetupFailure> advance_artifacts(
    const schema::Task& task, const drivers::AllocDir& directory, bool is_root,
    const ArtifactRules& rules, ArtifactProgress& progress) {
    if (task.artifacts().empty()) return std::nullopt;
    const SafePath notes = notes_of(directory, task.name());
    std::string done = read_safe_path(notes).value_or("");
    for (; progress.next < task.artifacts_size(); ++progress.next) {
        const schema::TaskArtifact& artifact = task.artifacts(progress.next);
        const Fetched fetched = std::exchange(progress.arrived, nullptr);
        fetch::FetchRequest order = request_of(artifact, rules);
        const std::string mark = mark_of(order, artifact.relative_dest());
        if (done.find(mark) != std::string::npos) continue;
        const auto source = fetch::parse_source(order.source, order.options);
        const std::string name =
            "artifact " + (source ? source->shown() : fetch::without_secrets(order.source)) + ": ";
        const auto refuse = [&](const std::string& why, bool recoverable) {
            return tl::unexpected{SetupFailure{name + why, recoverable}};
        };
        if (!source) return refuse(source.error().message, false);
        const auto target =
            resolve_safe_path(directory, task.name(), artifact.relative_dest(), is_root);
        if (!target) return refuse("destination " + target.error().message, false);
        if (!fetched) {
            order.seconds = seconds_for(*source, rules);
            drivers::UniqueFd file;
            if (source->kind == fetch::Source::Kind::local) {
                auto opened = open_local(*source, directory, task.name(), is_root);
                if (!opened) return refuse(opened.error().message, false);
                file = std::move(*opened);
            }
            return std::optional{DownloadRequest{std::move(order), std::move(file)}};
        }
        if (!fetched->outcome.error.empty())
            return refuse(fetched->outcome.error, fetched->outcome.recoverable);
        const bool at_top = target->whole() == directory.task(task.name());
        if (const auto forged = at_top ? forged_folder(fetched) : std::nullopt)
            return refuse(
                "it holds \"" + *forged +
                    "\", a folder that the agent reserves; choose a destination below local",
                false);
        const auto owner = artifact.chown() ? user_of(task, is_root) : std::nullopt;
        if (auto there = put(artifact, *target, fetched, fetched.use_count() == 1, owner); !there)
            return refuse(there.error().message, true);
        done += mark;
        if (auto noted = write_safe_path(notes, done, {}); !noted)
            return refuse(noted.error().message, true);
    }
    return std::nullopt;
}

Result<void> forget_artifacts_in_secrets(const schema::Task& task,
                                         const drivers::AllocDir& directory, bool is_root,
                                         const ArtifactRules& rules) {
    if (task.artifacts().empty()) return {};
    const SafePath notes = notes_of(directory, task.name());
    std::string done = read_safe_path(notes).value_or("");
    const std::size_t before = done.size();
    for (const schema::TaskArtifact& artifact : task.artifacts()) {
        const auto target =
            resolve_safe_path(directory, task.name(), artifact.relative_dest(), is_root);
        if (!target || !(target->whole() + "/").starts_with(directory.secrets(task.name()) + "/"))
            continue;
        const std::string mark = mark_of(request_of(artifact, rules), artifact.relative_dest());
        if (const auto at = done.find(mark); at != std::string::npos) done.erase(at, mark.size());
    }
    return done.size() == before ? Result<void>{} : write_safe_path(notes, done, {});
}

}  // namespace drover::agent
