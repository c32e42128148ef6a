// Verifies JWTs, encrypts requests and decrypts responses. See admission.hpp.
#include "agent/server/keyring/admission.hpp"

#include <utility>

#include "agent/log/log.hpp"
#include "agent/server/keyring/gateway_entries.hpp"
#include "agent/server/keyring/identity_tokens.hpp"
#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "agent/server/keyring/volume_secrets.hpp"
#include "engine/base/quoted.hpp"
#include "engine/control/keys/key_policy.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::secrets {
namespace {

bool writes_items(const schema::Request& request) {
    const schema::VariableChange& change = request.change_variable();
    return !change.variable().items().empty() &&
           (change.operation() == schema::VariableChange::SET ||
            change.operation() == schema::VariableChange::ACQUIRE);
}

bool has_csi_secrets(const schema::Request& request) {
    return state::has_plain_secrets(request.csi().volume()) ||
           !request.csi().snapshot().secrets().empty();
}

// Checks the caller's permission to write the variable by renewing a lock with a random id. The
// renewal needs write permission and changes nothing.
Result<void> require_variable_write(BlockingRequests& requests, const schema::Request& request) {
    schema::Request probe;
    probe.mutable_change_variable()->set_operation(schema::VariableChange::RENEW);
    schema::Variable& variable = *probe.mutable_change_variable()->mutable_variable();
    variable.set_namespace_(request.change_variable().variable().namespace_());
    variable.set_path(request.change_variable().variable().path());
    variable.mutable_lock()->set_id(random_id().text());
    const auto answer = requests.on_behalf(request, std::move(probe));
    // These errors pass: the real write would hit them again, and a 0.2.0 leader does not support
    // variables.
    if (answer || answer.error().code == Errc::not_found ||
        answer.error().code == Errc::invalid_argument)
        return {};
    return tl::unexpected{answer.error()};
}

}  // namespace

// JWTs are ignored while ACLs are disabled.
bool Admission::verifies_jwt(const schema::Request& request) const {
    if (!config_.security.acl.enabled || !looks_like_jwt(request.authentication().token()))
        return false;
    return !request.has_register_node() ||
           config_.security.identity.introduction_enforcement != "none";
}

bool Admission::concerns(const schema::Request& request) const {
    return request.has_change_variable() || request.has_change_root_key() ||
           request.change_acl().has_put_auth_method() || request.change_acl().reseal() ||
           request.query().has_variable() || request.query().has_list_root_keys() ||
           request.query().has_replication() || request.has_restore_snapshot() ||
           request.has_register_node() || request.has_csi() || request.query().has_node_work() ||
           verifies_jwt(request) || may_have_gateway_entries(config_, request);
}

bool Admission::holds_secrets(const schema::Request& request) {
    return writes_items(request) || has_csi_secrets(request) ||
           control::has_plain_secrets(request.change_acl().put_auth_method());
}

// ---- requests

Result<Admission::Admitted> Admission::admit(schema::Request& request, Blocking blocking) {
    if (request.change_root_key().has_rewrap() || request.change_acl().reseal() ||
        !state::sealing_keys_of(request.csi().volume()).empty())
        return fail(Errc::permission_denied, "Permission denied: only servers re-key secrets");
    const KeySetPtr keys = keyring_.cached();
    const bool needs_keyring = request.change_root_key().has_add() ||
                               (request.query().has_list_root_keys() && keys->active_id.empty());
    const bool has_gateways = may_have_gateway_entries(config_, request);
    const bool waits = needs_keyring || has_gateways || has_csi_secrets(request) ||
                       (writes_items(request) && !keys->is_ready_to_seal()) ||
                       control::has_plain_secrets(request.change_acl().put_auth_method());
    if (blocking == Blocking::none && waits) return Admitted{.must_wait = true};
    const Admitted admitted = vouch(request, blocking);
    if (admitted.must_wait) return admitted;
    Result<void> prepared;
    if (request.has_change_variable()) prepared = prepare_variable(request, keys);
    if (request.change_acl().has_put_auth_method()) prepared = prepare_auth_method(request);
    if (has_csi_secrets(request)) prepared = prepare_volume(request);
    if (has_gateways) prepared = write_gateway_entries(config_, requests_, request);
    if (needs_keyring) prepared = prepare_keyring(request);
    if (!prepared) return tl::unexpected{prepared.error()};
    return admitted;
}

// Verifies the request's JWT. An invalid token stays in the request, and the engine rejects it as
// unknown. A node that has registered before no longer needs a valid introduction token.
Admission::Admitted Admission::vouch(schema::Request& request, Blocking blocking) {
    if (!verifies_jwt(request)) return {};
    const std::string& token = request.authentication().token();
    auto verified = verify_identity(*keyring_.cached(), token, io::wall_now());
    if (!verified && verified.error().code == Errc::not_found) {
        if (blocking == Blocking::none) return {.must_wait = true};
        if (const auto keys = keyring_.refresh(request.consistency()))
            verified = verify_identity(**keys, token, io::wall_now());
    }
    if (!verified) return {.jwt_error = verified.error().message};
    if (verified->has_introduction() != request.has_register_node()) {
        return {.jwt_error = verified->has_introduction()
                                 ? "an introduction token can only be used to register a node"
                                 : "the token is an identity, not an introduction token"};
    }
    // The engine does not check a node secret that accompanies a node identity, so the unchecked id
    // and secret are removed.
    if (!verified->node_id().empty()) {
        request.mutable_authentication()->clear_node_id();
        request.mutable_authentication()->clear_node_secret();
    }
    request.mutable_authentication()->mutable_vouched()->MergeFrom(*verified);
    return {};
}

Result<void> Admission::prepare_variable(schema::Request& request, KeySetPtr keys) {
    schema::Variable& variable = *request.mutable_change_variable()->mutable_variable();
    variable.clear_sealed();
    variable.clear_key_id();
    if (variable.namespace_().empty())
        variable.set_namespace_(request.namespace_().empty() ? "default" : request.namespace_());
    if (auto good = check_items(request.change_variable()); !good) return good;
    if (!writes_items(request)) {
        variable.clear_items();
        return {};
    }
    if (!keys->is_ready_to_seal()) {
        if (auto may = require_variable_write(requests_, request); !may) return may;
        auto prepared_keys = keyring_.with_sealing_key();
        if (!prepared_keys) return tl::unexpected{prepared_keys.error()};
        keys = std::move(*prepared_keys);
    }
    return seal_items(*keys, variable);
}

// Below the required feature level a secret stays in plain text, because the previous release must
// be able to use it. The key rotator encrypts it later.
Result<void> Admission::prepare_auth_method(schema::Request& request) {
    schema::AclAuthMethod& method = *request.mutable_change_acl()->mutable_put_auth_method();
    if (method.has_config()) {
        method.mutable_config()->clear_sealed_client_secret();
        method.mutable_config()->clear_sealed_pem_key();
    }
    // The engine rejects this request if ACLs are disabled.
    if (!control::has_plain_secrets(method) || !config_.security.acl.enabled) return {};
    if (auto may = requests_.require(request, "management"); !may) return may;
    const auto level = requests_.feature_level(schema::DEFAULT);
    if (!level) return tl::unexpected{level.error()};
    if (*level < state::sealed_secrets_level) return {};
    const auto keys = keyring_.with_sealing_key();
    if (!keys) return tl::unexpected{keys.error()};
    return seal_secrets(**keys, method);
}

// The same holds for the secrets and mount flags of a CSI volume.
Result<void> Admission::prepare_volume(schema::Request& request) {
    if (auto may = requests_.require(request, "known"); !may) return may;
    const auto level = requests_.feature_level(schema::DEFAULT);
    if (!level) return tl::unexpected{level.error()};
    if (*level < state::sealed_volumes_level) return {};
    const auto keys = keyring_.with_sealing_key();
    if (!keys) return tl::unexpected{keys.error()};
    schema::CsiRequest& csi = *request.mutable_csi();
    csi.mutable_volume()->mutable_secrets()->MergeFrom(csi.snapshot().secrets());
    csi.mutable_snapshot()->clear_secrets();
    return seal_secrets(**keys, *csi.mutable_volume());
}

Result<void> Admission::prepare_keyring(schema::Request& request) {
    const bool rotates = request.has_change_root_key();
    if (auto may = requests_.require(request, rotates ? "keyring-rotate" : "keyring-read"); !may)
        return may;
    const auto keys = keyring_.with_active_key();
    if (!keys) return tl::unexpected{keys.error()};
    if (!rotates) return {};
    schema::RootKey& added = *request.mutable_change_root_key()->mutable_add();
    auto key = keyring_.generate(added.algorithm(), request.change_root_key().force());
    if (!key) return tl::unexpected{key.error()};
    key->set_publish_time(added.publish_time());
    added = std::move(*key);
    return {};
}

Result<void> Admission::seal_replicated(schema::GlobalRows& rows) {
    for (schema::AclAuthMethod& method : *rows.mutable_auth_methods()) {
        if (!control::has_plain_secrets(method)) continue;
        const auto keys = keyring_.with_sealing_key();
        if (!keys) return tl::unexpected{keys.error()};
        if (auto done = seal_secrets(**keys, method); !done) return done;
    }
    return {};
}

// ---- responses

server::ResponsePtr Admission::release(const schema::Request& request, const std::string& jwt_error,
                                       server::ResponsePtr response, Blocking blocking) {
    if (!jwt_error.empty() && has_failed_with(*response, Errc::permission_denied)) {
        auto explained = std::make_shared<schema::Response>(*response);
        explained->mutable_failure()->set_message((request.has_register_node()
                                                       ? response->failure().message() + "; "
                                                       : std::string{"Permission denied: "}) +
                                                  jwt_error);
        return explained;
    }
    if (response->has_failure()) return response;
    if (!response->replication().rows().auth_methods().empty())
        return blocking == Blocking::none ? nullptr : with_method_secrets(*response);
    if (state::has_sealed_secrets(response->allocations().csi()))
        return with_volume_secrets(*response, blocking);
    if (response->has_variable() || response->has_variable_written())
        return with_items(std::move(response), blocking);
    if (request.has_change_root_key() || request.has_restore_snapshot())
        return blocking == Blocking::none ? nullptr : after_key_change(std::move(response));
    if (request.has_register_node() && response->node_written().status() == "initializing")
        warn_of_missing_introduction(request, jwt_error);
    return response;
}

// A replica has other root keys. A method that cannot be decrypted is withheld, so that it does not
// stop the revocation of tokens.
server::ResponsePtr Admission::with_method_secrets(const schema::Response& response) {
    auto opened = std::make_shared<schema::Response>(response);
    schema::ReplicationUpdate& update = *opened->mutable_replication();
    const KeySetPtr keys = keyring_.refresh(schema::STALE).value_or(keyring_.cached());
    update.mutable_rows()->clear_auth_methods();
    for (schema::AclAuthMethod method : response.replication().rows().auth_methods()) {
        if (open_secrets(*keys, method)) {
            *update.mutable_rows()->add_auth_methods() = std::move(method);
            continue;
        }
        update.set_withheld("the authority cannot decrypt the secret of auth method " +
                            drover::quoted(method.name()) + "; write the secret again");
    }
    return opened;
}

// A volume that cannot be decrypted must not hold up the node's other work.
server::ResponsePtr Admission::with_volume_secrets(const schema::Response& response,
                                                   Blocking blocking) {
    auto opened = std::make_shared<schema::Response>(response);
    schema::CsiWork& work = *opened->mutable_allocations()->mutable_csi();
    if (open_secrets(*keyring_.cached(), work)) return opened;
    if (blocking == Blocking::none) return nullptr;
    const KeySetPtr keys = keyring_.refresh(schema::STALE).value_or(keyring_.cached());
    if (const auto done = open_secrets(*keys, work); !done)
        log(LogLevel::error, "keyring", done.error().message);
    return opened;
}

server::ResponsePtr Admission::with_items(server::ResponsePtr response, Blocking blocking) {
    auto opened = std::make_shared<schema::Response>(*response);
    const bool is_read = opened->has_variable();
    schema::Variable& variable = is_read ? *opened->mutable_variable()
                                         : *opened->mutable_variable_written()->mutable_variable();
    KeySetPtr keys = keyring_.cached();
    if (!variable.sealed().empty() && !keys->find(variable.key_id())) {
        if (blocking == Blocking::none) return nullptr;
        // A read came from this server's own state, but a write may not be applied here yet.
        keys = keyring_.refresh(is_read ? schema::STALE : schema::DEFAULT).value_or(keys);
    }
    const auto done = open_items(*keys, variable);
    // A write still reports its outcome if its items cannot be decrypted.
    if (!done && is_read) return schema::failed_response(done.error(), response->request_id());
    variable.clear_sealed();
    variable.clear_key_id();
    return opened;
}

// Reloads the keyring before responding, so that the caller's next request to this server uses the
// new keys.
server::ResponsePtr Admission::after_key_change(server::ResponsePtr response) {
    const auto keys = keyring_.refresh();
    if (!keys || !response->has_snapshot_restored()) return response;
    for (const auto& [id, key] : (*keys)->unwrapped) {
        if (key) continue;
        return schema::failed_response(
            {Errc::internal, "the snapshot is restored, but its variables cannot be read yet: " +
                                 key.error().message},
            response->request_id());
    }
    return response;
}

void Admission::warn_of_missing_introduction(const schema::Request& request,
                                             const std::string& jwt_error) const {
    const schema::Authentication& who = request.authentication();
    const std::string node = "node " + drover::quoted(request.register_node().node().name());
    if (!config_.security.acl.enabled) {
        if (who.token().empty()) return;
        return log(LogLevel::warn, "server.identity",
                   node + " has an introduction token, which has no effect without acl.enabled");
    }
    if (config_.security.identity.introduction_enforcement != "warn" ||
        who.vouched().has_introduction())
        return;
    log(LogLevel::warn, "server.identity",
        node + " has registered without a valid introduction token" +
            (jwt_error.empty() ? "" : " (" + jwt_error + ")") +
            "; server.client_introduction.enforcement = \"strict\" refuses such nodes");
}

}  // namespace drover::agent::secrets
