#include "agent/client/identity/identity_files.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/task_dir/put_tree.hpp"
#include "agent/client/task_dir/safe_path.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/task/task_identities.hpp"
#include "engine/schema/json/json_members.hpp"
#include "io/os/file_status.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration signing_timeout = std::chrono::seconds{15};

// The file belongs to the task's user, and a renewal keeps its owner. Without a known user it is
// world-readable, because a container may run as anyone. The directories above keep others out.
FileAttributes attributes_for(const SafePath& file, const std::string& user) {
    if (const auto owner = user.empty() || !os::is_root() ? std::nullopt : owner_named(user))
        return {.user = owner->user, .group = owner->group};
    const auto opened = open_file(file);
    const auto status = opened ? os::status_of(opened->get()) : std::nullopt;
    if (status && status->mode == drivers::private_file)
        return {.user = status->user, .group = status->group};
    return {.mode = drivers::readable_file};
}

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

}  // namespace

client::RequestPtr signing_request(const client::FetchIdentity& fetch, const schema::Node& node,
                                   const std::string& region) {
    auto request = std::make_shared<schema::Request>();
    request->set_region(region);
    request->set_timeout_ns(signing_timeout.count());
    request->mutable_authentication()->set_node_id(node.id());
    request->mutable_authentication()->set_node_secret(node.secret_id());
    auto& call = *request->mutable_host_call();
    call.set_name(fetch.identity ? secrets::workload_identity_call : secrets::node_identity_call);
    if (!fetch.identity) return request;
    call.set_payload(
        schema::print_json(schema::JsonValue::Object{{"Allocation", fetch.key.allocation.text()},
                                                     {"Task", fetch.key.task},
                                                     {"Identity", fetch.identity->name()}}));
    return request;
}

std::filesystem::path IdentityFiles::copy_of(const client::TaskKey& key,
                                             const schema::WorkloadIdentity* identity) const {
    if (identity == nullptr) return client_dir_ / "node_identity.jwt";
    return client_dir_ / "identities" / key.allocation.text() / key.task /
           (identity->name() + ".jwt");
}

Result<void> IdentityFiles::write_task_file(const client::TaskKey& key,
                                            const schema::WorkloadIdentity& identity,
                                            const std::string& token, bool is_root,
                                            const std::string& user) const {
    if (!identity.file()) return {};
    const auto target = resolve_safe_path(drivers::AllocDir{alloc_dir_, key.allocation.text()},
                                          key.task, identity_path(identity), is_root);
    if (!target) return tl::unexpected{target.error()};
    return write_safe_path(*target, token, attributes_for(*target, user));
}

Result<StoredJwt> IdentityFiles::load(const client::FetchIdentity& fetch) const {
    return StoredJwt::load(copy_of(fetch.key, fetch.identity.get()));
}

// The task's file is written before the agent's copy. If the agent is killed in between, it merely
// renews once more.
Result<StoredJwt> IdentityFiles::store(const client::FetchIdentity& fetch, std::string token,
                                       bool is_root) const {
    auto fresh = StoredJwt::of(std::move(token), io::wall_now());
    if (!fresh) return fresh;
    Result<void> written;
    if (fetch.kind == client::FetchIdentity::Kind::renew)
        written = write_task_file(fetch.key, *fetch.identity, fresh->token, is_root);
    if (written) written = fresh->save(copy_of(fetch.key, fetch.identity.get()));
    if (!written) return tl::unexpected{written.error()};
    return fresh;
}

tl::expected<IdentityFiles::Environment, SetupFailure> IdentityFiles::hand_over(
    const client::StartTask& start, const std::vector<std::string>& names, bool is_root) const {
    Environment environment;
    for (const schema::WorkloadIdentity* identity : client::delivered_identities(*start.task)) {
        if (std::ranges::find(names, identity->name()) == names.end()) continue;
        const auto held = StoredJwt::load(copy_of(start.key, identity));
        const auto written = held.and_then([&](const StoredJwt& jwt) {
            return write_task_file(start.key, *identity, jwt.token, is_root, start.task->user());
        });
        if (!written) {
            return tl::unexpected{SetupFailure{
                "identity " + drover::quoted(identity->name()) + ": " + written.error().message,
                written.error().code != Errc::invalid_argument}};
        }
        if (identity->env()) environment[identity_variable(*identity)] = held->token;
    }
    return environment;
}

IdentityFiles::Environment IdentityFiles::variables(const client::TaskKey& key,
                                                    const schema::Task& task) const {
    Environment environment;
    for (const schema::WorkloadIdentity* identity : client::delivered_identities(task)) {
        if (!identity->env()) continue;
        if (const auto held = StoredJwt::load(copy_of(key, identity)))
            environment[identity_variable(*identity)] = held->token;
    }
    return environment;
}

Result<void> IdentityFiles::adopt(const client::TaskKey& key,
                                  const schema::WorkloadIdentity& identity,
                                  std::string token) const {
    const auto jwt = StoredJwt::of(std::move(token), {});
    if (!jwt) return tl::unexpected{jwt.error()};
    const std::int64_t now = io::wall_now().value() / 1'000'000'000;
    const std::chrono::seconds age{
        now -
        std::clamp<std::int64_t>(schema::integer_member(jwt->claims, "iat").value_or(now), 0, now)};
    return jwt->save(copy_of(key, &identity)).map([&] {
        std::error_code ignored;
        std::filesystem::last_write_time(
            copy_of(key, &identity), std::filesystem::file_time_type::clock::now() - age, ignored);
    });
}

void IdentityFiles::remove_allocation(const std::string& allocation) const {
    std::error_code ignored;  // most allocations have no such directory
    std::filesystem::remove_all(client_dir_ / "identities" / allocation, ignored);
}

}  // namespace drover::agent
