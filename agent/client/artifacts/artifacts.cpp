#include "agent/client/artifacts/artifacts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/client/task_dir/put_tree.hpp"
#include "agent/cloud/aws.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/go_template/unicode.hpp"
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

// Returns the path of the file that lists the task's completed artifacts. A task that changes it
// only repeats or skips a download of its own allocation.
SafePath notes_of(const drivers::AllocDir& directory, const std::string& task) {
    return {directory.shared(), ".artifacts/" + task};
}

std::string mark_of(const fetch::FetchRequest& order, const std::string& destination) {
    return go_template::hex_text(login::sha256_of(to_text(order) + "\n" + destination)) + "\n";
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

// An instance without a role downloads anonymously.
Result<void> add_instance_role(fetch::FetchRequest& request, const fetch::Source& source,
                               const ArtifactRules& rules) {
    if (!rules.uses_instance_role || !source.s3 || !source.s3->key_id.empty()) return {};
    const auto role = cloud::instance_role();
    if (!role && role.error().code == Errc::not_found) return {};
    return role.map([&](const cloud::AwsCredentials& keys) {
        request.options.insert({{"aws_access_key_id", keys.key_id},
                                {"aws_access_key_secret", keys.secret},
                                {"aws_access_token", keys.token}});
    });
}

// Nomad records only that it has all of a task's artifacts. Those in a tmpfs may be gone.
constexpr std::string_view all_downloaded = "all\n";

bool is_downloaded(const std::string& notes, const std::string& mark,
                   const schema::TaskArtifact& artifact) {
    return notes.contains(mark) ||
           (notes.starts_with(all_downloaded) && !artifact.relative_dest().contains("secrets"));
}

// A URL without a path gives the file no name, so the destination does, unless it is a folder.
bool names_the_file(const schema::TaskArtifact& artifact, const fetch::Source& source,
                    const SafePath& target) {
    const auto status = os::status_of(target.whole(), os::no_follow);
    return source.kind == fetch::Source::Kind::http &&
           std::ranges::count(source.shown(), '/') == 2 && source.file_name.empty() &&
           (source.archive.empty() || source.archive == "false") &&
           !artifact.relative_dest().ends_with('/') && !(status && status->is_directory());
}

Result<void> put(const schema::TaskArtifact& artifact, const fetch::Source& source,
                 const SafePath& target, const Fetched& fetched, std::optional<Owner> owner) {
    const bool moves = fetched.use_count() == 1;
    if (artifact.getter_mode() == "file" || names_the_file(artifact, source, target))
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
        if (is_downloaded(done, mark, artifact)) continue;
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
            if (auto added = add_instance_role(order, *source, rules); !added)
                return refuse(added.error().message, true);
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
        const auto owner =
            artifact.chown() ? owner_named(task.user().empty() && is_root ? "nobody" : task.user())
                             : std::nullopt;
        if (auto there = put(artifact, *source, *target, fetched, owner); !there)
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

Result<void> note_all_artifacts(const drivers::AllocDir& directory, const std::string& task) {
    return write_safe_path(notes_of(directory, task), all_downloaded, {});
}

}  // namespace drover::agent
