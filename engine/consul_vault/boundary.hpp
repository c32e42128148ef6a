// What a host tells the engine about Consul and Vault, and what the engine asks of it. The host
// sends HTTP requests and writes files. The engine decides what is sent, and when.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/client/boundary.hpp"
#include "engine/consul_vault/http.hpp"
#include "engine/consul_vault/token.hpp"
#include "engine/consul_vault/token_needs.hpp"

namespace drover::consul_vault {

// The engine numbers its effects, and the host numbers its requests. 0 is not a valid id.
using EffectId = std::uint64_t;
using RequestId = std::uint64_t;
using TaskName = std::pair<std::string, std::string>;  // allocation id and task name
using Attributes = std::map<std::string, std::string>;

[[nodiscard]] inline TaskName name_of_task(const client::TaskKey& key) {
    return {key.allocation.text(), key.task};
}

enum class RecordKind : std::uint8_t { attributes, retired_token, task, lease, service };
// Everything that SaveRecord has stored and RemoveRecord has not removed.
using SavedRecords = std::map<RecordKind, std::vector<Json>>;

struct SecretRequest {
    enum class Kind : std::uint8_t { read, write, list };
    Kind kind{};
    std::string path;     // without leading or trailing slashes
    std::string query{};  // percent-encoded
    Json data{};          // the body of a write

    [[nodiscard]] std::string key() const {
        return schema::print_json(Json::Array{static_cast<int>(kind), path, query, data});
    }
};

struct Secret {
    Json answer{};           // Vault's complete response; null if the secret does not exist
    Duration again_after{};  // the delay before the next FetchSecret
};

// ---- inputs

// The client engine has restored these allocations. The leftovers of all others are removed.
struct AllocationsRestored {
    std::set<std::string> allocations;
};
// Deregisters all services and revokes all tokens.
struct Leave {};
// Obtains the tokens for one start of a task. LoginEnded answers it, also after CancelLogin.
struct LogIn {
    RequestId id{};
    TaskName task;
    TokenNeeds needs;
};
struct CancelLogin {
    RequestId id{};
};
// The driver has started or recovered the task's process.
struct ProcessStarted {
    client::TaskKey key;
    schema::Vault block;  // see vault_block_of()
    bool has_own_root{};  // comes back in WriteToken
};
// The client engine knows that the process runs, so a new token now triggers the change_mode.
struct ProcessFollowed {
    client::TaskKey key;
};
struct ProcessEnded {
    client::TaskKey key;
};
// SecretFetched answers it.
struct FetchSecret {
    RequestId id{};
    TaskName task;
    SecretRequest request;
    bool is_first{};  // the first fetch of a lookup reads a static secret again
};
// CheckRead answers it with the status from the next poll of Consul's checks.
struct ReadCheck {
    RequestId id{};
    client::CheckTargetPtr target;
};
struct ScriptCheckEnded {
    client::CheckTargetPtr target;
    client::ProbeResult result;
};

// The completions of effects. The engine ignores the completion of a cancelled effect.
struct Answered {
    EffectId id{};
    Answer answer;
};
struct IdentitySigned {
    EffectId id{};
    Result<std::string> jwt;
};
struct TokenWritten {
    EffectId id{};
    Result<void> outcome;
};
struct ProxyBootstrapped {
    EffectId id{};
    Result<void> outcome;  // Errc::unsupported means that a retry would fail too
};
struct RecordSaved {
    EffectId id{};
    Result<void> outcome;
};
struct TaskEnded {
    EffectId id{};
};
struct TimePassed {};

using Input = std::variant<AllocationsRestored, Leave, LogIn, CancelLogin, ProcessStarted,
                           ProcessFollowed, ProcessEnded, FetchSecret, client::AnnounceServices,
                           ReadCheck, ScriptCheckEnded, Answered, IdentitySigned, TokenWritten,
                           RecordSaved, TaskEnded, TimePassed, ProxyBootstrapped>;

// ---- effects

// Answered completes it, at the latest after the cluster's timeout.
struct Send {
    EffectId id{};
    Cluster cluster;
    Call call;
    Duration timeout_max{Duration::max()};  // shortens the cluster's timeout
};
// Asks a server to sign a workload identity. IdentitySigned completes it.
struct SignIdentity {
    EffectId id{};
    Json workload;  // the payload of secrets::workload_identity_call
};
// Replaces the token file of a running task. TokenWritten completes it.
struct WriteToken {
    EffectId id{};
    TaskName task;
    Token token;
    bool has_own_root{};
};
// Has Consul's program write Envoy's bootstrap file, once. ProxyBootstrapped completes it.
struct BootstrapProxy {
    EffectId id{};
    TaskName task;
    MeshUse use;
    std::string proxy_id;
    Token token;
};
// TaskEnded completes it as soon as client::has_task_ended() holds.
struct WatchTaskEnd {
    EffectId id{};
    TaskName task;
};
// The completion of this effect is no longer needed.
struct Cancel {
    EffectId id{};
};
// The host writes the record durably before it begins the next effect. RecordSaved completes it.
struct SaveRecord {
    EffectId id{};
    RecordKind kind{};
    std::string key;
    Json record;
};
struct RemoveRecord {
    RecordKind kind{};
    std::string key;
};
// The text for a task event. The login is retried.
struct LoginDelayed {
    RequestId id{};
    std::string text;
};
struct LoginEnded {
    RequestId id{};
    std::string error{};  // empty on success
    bool is_recoverable{};
};
struct SecretFetched {
    RequestId id{};
    Result<Secret> secret;
};
struct CheckRead {
    RequestId id{};
    client::ProbeResult result;
};
struct AttributesChanged {
    Attributes attributes;  // all of them
};

using Effect = std::variant<Send, SignIdentity, WriteToken, WatchTaskEnd, Cancel, SaveRecord,
                            RemoveRecord, LoginDelayed, LoginEnded, SecretFetched, CheckRead,
                            AttributesChanged, client::TaskFilesChanged, Report, BootstrapProxy>;
using Effects = std::vector<Effect>;

}  // namespace drover::consul_vault
