// See task_identities.hpp.
#include "agent/client/identity/task_identities.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "agent/client/task_dir/safe_path.hpp"
#include "agent/log/log.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/base/quoted.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

// The wall clock is polled this often, because it may jump and the machine may be suspended.
constexpr Duration identity_poll_interval = std::chrono::milliseconds{500};
constexpr Duration identity_retry_min = std::chrono::seconds{1};
constexpr Duration identity_retry_max = std::chrono::minutes{1};
// The file is world-readable, because a container may run as any user. The permissions of the
// parent directories keep other users out.
constexpr unsigned identity_file_mode = 0644;

bool is_default_identity(const schema::WorkloadIdentity& block) {
    return block.name() == "default";
}

std::string identity_variable(const schema::WorkloadIdentity& block) {
    return is_default_identity(block) ? "NOMAD_TOKEN" : "NOMAD_TOKEN_" + block.name();
}

std::string identity_path(const schema::WorkloadIdentity& block) {
    if (!block.filepath().empty()) return block.filepath();
    return is_default_identity(block) ? "secrets/nomad_token"
                                      : "secrets/nomad_" + block.name() + ".jwt";
}

std::string identity_label(const schema::WorkloadIdentity& block) {
    return "identity " + drover::quoted(block.name());
}

// Returns true if the cluster is below feature level 3, or if a server of release 0.2.0 answered.
bool cluster_cannot_sign(const Error& error) {
    return error.code == Errc::unsupported || error.code == Errc::invalid_argument;
}

}  // namespace

TaskIdentities::TaskIdentities(std::string alloc_dir, std::filesystem::path client_dir,
                               CallServer call, OnChange act)
    : alloc_dir_{std::move(alloc_dir)},
      client_dir_{std::move(client_dir)},
      call_{std::move(call)},
      act_{std::move(act)} {}

std::vector<TaskIdentities::Identity> TaskIdentities::identities_of(const Task& task) {
    std::vector<Identity> requested;
    const auto add = [&](const schema::WorkloadIdentity& block) {
        if (block.env() || block.file()) requested.push_back({task.key, block, task.is_root});
    };
    add(task.task.identity());
    for (const schema::WorkloadIdentity& block : task.task.identities()) add(block);
    return requested;
}

std::filesystem::path TaskIdentities::copy_of(const Identity& identity) const {
    return client_dir_ / "identities" / identity.key.allocation.text() / identity.key.task /
           (identity.block.name() + ".jwt");
}

Result<StoredJwt> TaskIdentities::fetch(const Identity& identity,
                                        const std::stop_token& stop) const {
    const schema::JsonValue requested =
        schema::JsonValue::Object{{"Allocation", identity.key.allocation.text()},
                                  {"Task", identity.key.task},
                                  {"Identity", identity.block.name()}};
    auto token = call_(secrets::workload_identity_call, schema::print_json(requested), stop);
    if (!token) return tl::unexpected{token.error()};
    return StoredJwt::of(std::move(*token), io::wall_now());
}

Result<StoredJwt> TaskIdentities::obtain(const Identity& identity,
                                         const std::function<void(std::string)>& on_progress,
                                         const std::stop_token& given_up) {
    for (Duration pause = identity_retry_min;; pause = std::min(2 * pause, identity_retry_max)) {
        auto fresh = fetch(identity, given_up);
        if (fresh || given_up.stop_requested() || cluster_cannot_sign(fresh.error()) ||
            fresh.error().code == Errc::permission_denied || fresh.error().code == Errc::not_found)
            return fresh;
        if (auto last = StoredJwt::load(copy_of(identity));
            last && !last->has_expired(io::wall_now()))
            return last;
        if (pause == identity_retry_min) {
            on_progress("Waiting for a server to sign " + identity_label(identity.block) + ": " +
                        fresh.error().message);
        }
        std::unique_lock lock{mutex_};
        (void)woken_.wait_for(lock, given_up, pause, [] { return false; });
    }
}

// The task's file is written before the agent's copy. If the agent is killed in between, it merely
// renews once more.
Result<void> TaskIdentities::hand_over(const Identity& identity, const StoredJwt& held) const {
    if (identity.block.file()) {
        const auto target =
            resolve_safe_path(drivers::AllocDir{alloc_dir_, identity.key.allocation.text()},
                              identity.key.task, identity_path(identity.block), identity.is_root);
        if (!target) return tl::unexpected{target.error()};
        if (auto put = write_safe_path(*target, held.token, {.mode = identity_file_mode}); !put)
            return put;
    }
    // An unchanged token is not saved again, because the file's modification time records its age.
    const auto kept = StoredJwt::load(copy_of(identity));
    return kept && kept->token == held.token ? Result<void>{} : held.save(copy_of(identity));
}

tl::expected<TaskIdentities::Environment, SetupFailure> TaskIdentities::prepare(
    const Task& task, const std::function<void(std::string)>& on_progress,
    const std::stop_token& given_up) {
    Environment environment;
    for (const Identity& identity : identities_of(task)) {
        const std::string label = identity_label(identity.block);
        const auto held = obtain(identity, on_progress, given_up);
        // Release 0.2.0 ran such a task without the identity, and an upgrade must not break the
        // task.
        if (!held && cluster_cannot_sign(held.error())) {
            on_progress("The task starts without " + label +
                        ": the servers sign identities after `drover operator upgrade finalize`");
            continue;
        }
        if (!held) return tl::unexpected{SetupFailure{label + ": " + held.error().message, true}};
        if (const auto put = hand_over(identity, *held); !put) {
            return tl::unexpected{SetupFailure{label + ": " + put.error().message,
                                               put.error().code != Errc::invalid_argument}};
        }
        if (identity.block.env()) environment[identity_variable(identity.block)] = held->token;
    }
    return environment;
}

TaskIdentities::Environment TaskIdentities::runs(const Task& task) {
    Environment environment;
    for (Identity& identity : identities_of(task)) {
        const auto held = StoredJwt::load(copy_of(identity));
        if (!held) continue;
        if (identity.block.env()) environment[identity_variable(identity.block)] = held->token;
        if (!held->lifetime) continue;
        identity.due = held->received + *held->lifetime / 2;
        const std::lock_guard lock{mutex_};
        if (stopping_.stop_requested()) continue;
        renewed_.push_back(std::move(identity));
        if (!thread_.joinable()) thread_ = std::jthread{[this] { run(); }};
    }
    return environment;
}

void TaskIdentities::forget(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    std::erase_if(renewed_, [&](const Identity& one) { return one.key == key; });
}

void TaskIdentities::remove_allocation(const std::string& allocation) const {
    std::error_code ignored;  // most allocations have no such directory
    std::filesystem::remove_all(client_dir_ / "identities" / allocation, ignored);
}

void TaskIdentities::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_.request_stop();
    }
    if (thread_.joinable()) thread_.join();
}

void TaskIdentities::run() {
    const std::stop_token stop = stopping_.get_token();
    std::unique_lock lock{mutex_};
    while (!stop.stop_requested()) {
        const auto first = std::ranges::min_element(renewed_, {}, &Identity::due);
        if (first == renewed_.end() || first->due > io::wall_now()) {
            (void)woken_.wait_for(lock, stop, identity_poll_interval, [] { return false; });
            continue;
        }
        const Identity identity = *first;  // NOLINT: the list may change once it is unlocked
        lock.unlock();
        const WallTime next = renew(identity);
        lock.lock();
        for (Identity& one : renewed_) {  // unless its task has ended meanwhile
            if (one.key == identity.key && one.block.name() == identity.block.name())
                one.due = next;
        }
    }
}

WallTime TaskIdentities::renew(const Identity& identity) {
    const schema::WorkloadIdentity& block = identity.block;
    const auto held = fetch(identity, stopping_.get_token());
    const auto put = held ? hand_over(identity, *held) : Result<void>{tl::unexpected{held.error()}};
    if (!put) {
        const Duration pause =
            std::clamp(Duration{block.ttl()} / 20, identity_retry_min, identity_retry_max);
        if (!stopping_.stop_requested()) {
            log(LogLevel::warn, "client.identity",
                identity.key.task + ": " + identity_label(block) +
                    " is not renewed yet: " + put.error().message);
        }
        return io::wall_now() + pause;
    }
    ChangeAction action{.restart = block.change_mode() == "restart", .is_of_identity = true};
    if (block.change_mode() == "signal") {
        std::string signal = block.change_signal();
        for (char& c : signal) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
        action.signals.insert(signal);
    }
    if (!action.empty()) act_(identity.key, action);
    return held->received + held->lifetime.value_or(identity_retry_max) / 2;
}

}  // namespace drover::agent
