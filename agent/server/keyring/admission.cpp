// See admission.hpp.
#include "agent/server/keyring/admission.hpp"

#include <utility>

#include "agent/log/log.hpp"
#include "agent/server/keyring/identity_claims.hpp"
#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "engine/base/quoted.hpp"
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

bool has_failed_with(const schema::Response& response, Errc code) {
    return response.failure().code() == static_cast<std::uint32_t>(code);
}

// Renewing a lock needs the right to write the variable, and changes nothing with an id that no
// lock has.
Result<void> require_variable_write(Inquiries& inquiries, const schema::Request& request) {
    schema::Request probe;
    probe.mutable_change_variable()->set_operation(schema::VariableChange::RENEW);
    schema::Variable& variable = *probe.mutable_change_variable()->mutable_variable();
    variable.set_namespace_(request.change_variable().variable().namespace_());
    variable.set_path(request.change_variable().variable().path());
    variable.mutable_lock()->set_id(random_id().text());
    const auto answer = inquiries.on_behalf(request, std::move(probe));
    // The write itself meets any other refusal again, and a leader of 0.2.0 knows no variables.
    if (answer || answer.error().code == Errc::not_found ||
        answer.error().code == Errc::invalid_argument)
        return {};
    return tl::unexpected{answer.error()};
}

}  // namespace

server::ResponsePtr refusal_of(const std::string& request_id, const Error& error) {
    auto response = std::make_shared<schema::Response>();
    response->set_request_id(request_id);
    response->mutable_failure()->set_code(static_cast<std::uint32_t>(error.code));
    response->mutable_failure()->set_message(error.message);
    return response;
}

// Without access control a token means nothing.
bool Admission::believes_jwt(const schema::Request& request) const {
    if (!config_.protection.acl.enabled || !looks_like_jwt(request.authentication().token()))
        return false;
    return !request.has_register_node() ||
           config_.protection.identity.introduction_enforcement != "none";
}

bool Admission::concerns(const schema::Request& request) const {
    return request.has_change_variable() || request.has_change_root_key() ||
           request.change_acl().has_put_auth_method() || request.change_acl().reseal() ||
           request.query().has_variable() || request.query().has_list_root_keys() ||
           request.has_restore_snapshot() || request.has_register_node() || believes_jwt(request);
}

bool Admission::holds_secrets(const schema::Request& request) {
    return writes_items(request) || has_plain_secrets(request.change_acl().put_auth_method());
}

// ---- the way in

Result<Admission::Admitted> Admission::admit(schema::Request& request, Patience patience) {
    if (request.change_root_key().has_rewrap() || request.change_acl().reseal())
        return fail(Errc::permission_denied, "Permission denied: only servers re-key secrets");
    const KeySetPtr keys = keyring_.known();
    const bool needs_keyring = request.change_root_key().has_add() ||
                               (request.query().has_list_root_keys() && keys->active_id.empty());
    const bool waits = needs_keyring || (writes_items(request) && !keys->is_ready_to_seal()) ||
                       has_plain_secrets(request.change_acl().put_auth_method());
    if (patience == Patience::none && waits) return Admitted{.must_wait = true};
    const Admitted admitted = vouch(request, patience);
    if (admitted.must_wait) return admitted;
    Result<void> prepared;
    if (request.has_change_variable()) prepared = prepare_variable(request, keys);
    if (request.change_acl().has_put_auth_method()) prepared = prepare_auth_method(request);
    if (needs_keyring) prepared = prepare_keyring(request);
    if (!prepared) return tl::unexpected{prepared.error()};
    return admitted;
}

// A token that is not believed stays in the request, and the engine refuses it as one that it does
// not know. A node that has registered before does not need its introduction any more.
Admission::Admitted Admission::vouch(schema::Request& request, Patience patience) {
    if (!believes_jwt(request)) return {};
    const std::string& token = request.authentication().token();
    auto believed = verify_identity(*keyring_.known(), token, io::wall_now());
    if (!believed && believed.error().code == Errc::not_found) {
        if (patience == Patience::none) return {.must_wait = true};
        if (const auto keys = keyring_.refresh(request.consistency()))
            believed = verify_identity(**keys, token, io::wall_now());
    }
    if (!believed) return {.doubt = believed.error().message};
    if (believed->has_introduction() != request.has_register_node()) {
        return {.doubt = believed->has_introduction()
                             ? "an introduction token serves only to register a node"
                             : "the token is an identity, and no introduction"};
    }
    // The engine checks no secret beside a node's identity, so none may pass for checked.
    if (!believed->node_id().empty()) {
        request.mutable_authentication()->clear_node_id();
        request.mutable_authentication()->clear_node_secret();
    }
    request.mutable_authentication()->mutable_vouched()->MergeFrom(*believed);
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
        if (auto may = require_variable_write(inquiries_, request); !may) return may;
        auto made = keyring_.with_sealing_key();
        if (!made) return tl::unexpected{made.error()};
        keys = std::move(*made);
    }
    return seal_items(*keys, variable);
}

// Below the feature level a secret stays plain, because the release before must be able to use it.
// The key keeper seals it later.
Result<void> Admission::prepare_auth_method(schema::Request& request) {
    schema::AclAuthMethod& method = *request.mutable_change_acl()->mutable_put_auth_method();
    if (method.has_config()) {
        method.mutable_config()->clear_sealed_client_secret();
        method.mutable_config()->clear_sealed_pem_key();
    }
    // Without access control the engine refuses the request.
    if (!has_plain_secrets(method) || !config_.protection.acl.enabled) return {};
    if (auto may = inquiries_.require(request, "management"); !may) return may;
    const auto level = inquiries_.feature_level(schema::DEFAULT);
    if (!level) return tl::unexpected{level.error()};
    if (*level < state::sealed_secrets_level) return {};
    const auto keys = keyring_.with_sealing_key();
    if (!keys) return tl::unexpected{keys.error()};
    return seal_secrets(**keys, method);
}

Result<void> Admission::prepare_keyring(schema::Request& request) {
    const bool rotates = request.has_change_root_key();
    if (auto may = inquiries_.require(request, rotates ? "keyring-rotate" : "keyring-read"); !may)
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

// ---- the way out

server::ResponsePtr Admission::release(const schema::Request& request, const std::string& doubt,
                                       server::ResponsePtr response, Patience patience) {
    if (!doubt.empty() && has_failed_with(*response, Errc::permission_denied)) {
        auto explained = std::make_shared<schema::Response>(*response);
        explained->mutable_failure()->set_message((request.has_register_node()
                                                       ? response->failure().message() + "; "
                                                       : std::string{"Permission denied: "}) +
                                                  doubt);
        return explained;
    }
    if (response->has_failure()) return response;
    if (response->has_variable() || response->has_variable_written())
        return with_items(std::move(response), patience);
    if (request.has_change_root_key() || request.has_restore_snapshot())
        return patience == Patience::none ? nullptr : after_key_change(std::move(response));
    if (request.has_register_node() && response->node_written().status() == "initializing")
        warn_of_stranger(request, doubt);
    return response;
}

server::ResponsePtr Admission::with_items(server::ResponsePtr response, Patience patience) {
    auto opened = std::make_shared<schema::Response>(*response);
    const bool is_read = opened->has_variable();
    schema::Variable& variable = is_read ? *opened->mutable_variable()
                                         : *opened->mutable_variable_written()->mutable_variable();
    KeySetPtr keys = keyring_.known();
    if (!variable.sealed().empty() && !keys->find(variable.key_id())) {
        if (patience == Patience::none) return nullptr;
        // This server has applied what it reads, but not always what the leader has written.
        keys = keyring_.refresh(is_read ? schema::STALE : schema::DEFAULT).value_or(keys);
    }
    const auto done = open_items(*keys, variable);
    // The outcome of a write is told also where the items cannot be.
    if (!done && is_read) return refusal_of(response->request_id(), done.error());
    variable.clear_sealed();
    variable.clear_key_id();
    return opened;
}

// What the asker does next on this server already uses the new keys.
server::ResponsePtr Admission::after_key_change(server::ResponsePtr response) {
    const auto keys = keyring_.refresh();
    if (!keys || !response->has_snapshot_restored()) return response;
    for (const auto& [id, key] : (*keys)->unwrapped) {
        if (key) continue;
        return refusal_of(
            response->request_id(),
            {Errc::internal, "the snapshot is restored, but its variables cannot be read yet: " +
                                 key.error().message});
    }
    return response;
}

void Admission::warn_of_stranger(const schema::Request& request, const std::string& doubt) const {
    const schema::Authentication& who = request.authentication();
    const std::string node = "node " + drover::quoted(request.register_node().node().name());
    if (!config_.protection.acl.enabled) {
        if (who.token().empty()) return;
        return log(LogLevel::warn, "server.identity",
                   node + " has an introduction token, which has no effect without acl.enabled");
    }
    if (config_.protection.identity.introduction_enforcement != "warn" ||
        who.vouched().has_introduction())
        return;
    log(LogLevel::warn, "server.identity",
        node + " has registered without a valid introduction token" +
            (doubt.empty() ? "" : " (" + doubt + ")") +
            "; server.client_introduction.enforcement = \"strict\" refuses such nodes");
}

}  // namespace drover::agent::secrets
