#include "sim/model/access/effects.hpp"

#include <algorithm>
#include <set>

namespace drover::sim::model::access {
namespace {

constexpr Duration default_lock_time = std::chrono::seconds{15};
constexpr Duration one_time_token_lifetime = std::chrono::minutes{10};

std::string must_store(const CommittedWrite& write, std::string_view table, const Message& object) {
    const std::string id = id_of(object), space = space_of(object);
    const Message* const old = write.before.find(table, id, space);
    const Message* const stored = write.after.find(table, id, space);
    if (stored == nullptr ||
        !are_equal(*stored, object, "create_index modify_index create_time modify_time"))
        return "did not store the object with " + in_words(object);
    const std::uint64_t created =
        old != nullptr ? number_in(*old, "create_index") : write.after.index();
    if (number_in(*stored, "create_index") != created ||
        number_in(*stored, "modify_index") != write.after.index())
        return "stored wrong indexes";
    return other_change(write.before, write.after, id, space);
}

std::string must_remove(const CommittedWrite& write, std::string_view table, const std::string& id,
                        const std::string& space = "") {
    if (write.after.find(table, id, space) != nullptr) return "did not remove " + id;
    return other_change(write.before, write.after, id, space);
}

std::string variable_fault(const CommittedWrite& write) {
    using Change = schema::VariableChange;
    const Change::Operation operation = write.request.change_variable().operation();
    const schema::Variable& sent = write.request.change_variable().variable();
    const std::string space = target_space(write.request);
    if (operation == Change::REMOVE) return must_remove(write, "variables", sent.path(), space);
    if (operation == Change::REKEY) return other_change(write.before, write.after);
    const auto* const old = write.before.find<schema::Variable>("variables", sent.path(), space);
    schema::Variable expected = old != nullptr ? *old : sent;
    expected.set_namespace_(space);
    if (operation == Change::RELEASE) {
        expected.clear_lock();
    } else if (!sent.key_id().empty()) {
        expected.set_key_id(sent.key_id());
        expected.set_sealed(sent.sealed());
    }
    if (operation == Change::ACQUIRE) {
        schema::VariableLock& lock = *expected.mutable_lock() = sent.lock();
        if (lock.id().empty())
            lock.set_id(write.response.variable_written().variable().lock().id());
        if (lock.ttl() == 0) lock.set_ttl(default_lock_time.count());
        if (lock.lock_delay() == 0) lock.set_lock_delay(default_lock_time.count());
    }
    return must_store(write, "variables", expected);
}

std::string token_fault(const CommittedWrite& write) {
    if (write.response.acl().tokens().empty()) return "returned no token";
    const schema::AclToken& returned = write.response.acl().tokens(0);
    schema::AclToken expected = write.request.change_acl().put_token();
    if (const auto* const old =
            write.before.find<schema::AclToken>("acl_tokens", id_of(expected))) {
        expected.set_secret_id(old->secret_id());
        expected.set_expiration_ttl(old->expiration_ttl());
        if (old->has_expiration_time()) expected.set_expiration_time(old->expiration_time());
    } else {
        expected.set_accessor_id(returned.accessor_id());
        expected.set_secret_id(returned.secret_id());
        if (expected.expiration_ttl() != 0)
            expected.set_expiration_time(write.time.value() + expected.expiration_ttl());
    }
    return must_store(write, "acl_tokens", expected);
}

std::string role_fault(const CommittedWrite& write) {
    if (write.response.acl().roles().empty()) return "returned no role";
    schema::AclRole expected = write.request.change_acl().put_role();
    if (expected.id().empty()) expected.set_id(write.response.acl().roles(0).id());
    return must_store(write, "acl_roles", expected);
}

std::string one_time_token_fault(const CommittedWrite& write) {
    if (write.response.acl().one_time_tokens().empty()) return "returned no one-time token";
    const schema::OneTimeToken& token = write.response.acl().one_time_tokens(0);
    if (token.expires_at() != (write.time + one_time_token_lifetime).value())
        return "set a wrong expiry time";
    if (std::ranges::count(write.after.rows("one_time_tokens"), id_of(token), &Row::id) != 1)
        return "did not replace the previous one-time token";
    return other_change(write.before, write.after, id_of(token));
}

std::string binding_rule_fault(const CommittedWrite& write) {
    if (write.response.acl().binding_rules().empty()) return "returned no binding rule";
    schema::AclBindingRule expected = write.request.change_acl().put_binding_rule();
    expected.set_id(write.response.acl().binding_rules(0).id());
    return must_store(write, "binding_rules", expected);
}

std::string method_removal_fault(const CommittedWrite& write, const std::string& method) {
    for (const Row& rule : write.before.rows("binding_rules")) {
        if (write.after.lacks("binding_rules", rule.id) !=
            (text_in(*rule.body, "auth_method") == method))
            return "did not remove exactly the method's binding rules";
    }
    return must_remove(write, "auth_methods", method);
}

schema::AclAuthMethod with_defaults(schema::AclAuthMethod method) {
    if (!method.config().has_oidc_client_assertion()) return method;
    auto& assertion = *method.mutable_config()->mutable_oidc_client_assertion();
    assertion.add_audience(method.config().oidc_discovery_url());
    assertion.set_key_algorithm("RS256");
    if (assertion.has_private_key())
        assertion.mutable_private_key()->set_key_id_header(
            assertion.private_key().key_id().empty() ? "x5t#S256" : "kid");
    return method;
}

std::string acl_fault(const CommittedWrite& write) {
    const schema::AclChange& change = write.request.change_acl();
    if (change.has_put_policy()) return must_store(write, "acl_policies", change.put_policy());
    if (change.has_put_auth_method())
        return must_store(write, "auth_methods", with_defaults(change.put_auth_method()));
    if (change.has_put_binding_rule()) return binding_rule_fault(write);
    if (change.has_remove_auth_method())
        return method_removal_fault(write, change.remove_auth_method());
    if (change.has_remove_binding_rule())
        return must_remove(write, "binding_rules", uuid_text(change.remove_binding_rule()));
    if (change.has_put_role()) return role_fault(write);
    if (change.has_put_token()) return token_fault(write);
    if (change.has_put_one_time_token()) return one_time_token_fault(write);
    if (change.has_remove_policy())
        return must_remove(write, "acl_policies", change.remove_policy());
    if (change.has_remove_role())
        return must_remove(write, "acl_roles", uuid_text(change.remove_role()));
    if (change.has_remove_token())
        return must_remove(write, "acl_tokens", uuid_text(change.remove_token()));
    if (write.response.acl().tokens().empty()) return "returned no token";
    const schema::AclToken& token = write.response.acl().tokens(0);
    if (change.has_exchange_one_time_token())
        return must_remove(write, "one_time_tokens", id_of(token));
    const Message* const bootstrap = write.after.find("acl_bootstrap", "");
    const bool is_recorded =
        bootstrap != nullptr && number_in(*bootstrap, "modify_index") == write.after.index();
    return is_recorded && token.type() == "management" ? "" : "did not finish the bootstrap";
}

std::string settings_fault(const CommittedWrite& write) {
    auto expected = write.request.set_scheduler_configuration().configuration();
    if (expected.scheduler_algorithm().empty()) expected.set_scheduler_algorithm("binpack");
    // reference/http-api.md: "a write without it keeps its value".
    const auto* const old =
        dynamic_cast<const decltype(expected)*>(write.before.find("settings", ""));
    if (old != nullptr && old->allow_overlap() && !expected.has_allow_overlap())
        expected.set_allow_overlap(true);
    // Only the release ends a hold. The check `held` judges the hidden time of its start.
    const bool is_held = expected.has_held() ? expected.held() : old != nullptr && old->held();
    const auto* const stored =
        dynamic_cast<const decltype(expected)*>(write.after.find("settings", ""));
    if (is_held) expected.set_held(true);
    if (stored != nullptr) expected.set_held_since(stored->held_since());
    return must_store(write, "settings", expected);
}

}  // namespace

std::string effect_fault(const CommittedWrite& write) {
    const schema::Request& request = write.request;
    if (request.has_change_variable()) return variable_fault(write);
    if (request.has_change_acl()) return acl_fault(write);
    if (request.has_set_scheduler_configuration()) return settings_fault(write);
    if (request.has_change_autopilot())
        return must_store(write, "autopilot", request.change_autopilot().configuration());
    if (request.has_upsert_namespace())
        return must_store(write, "namespaces", request.upsert_namespace());
    if (request.has_upsert_node_pool())
        return must_store(write, "node_pools", request.upsert_node_pool());
    if (request.has_delete_namespace())
        return must_remove(write, "namespaces", request.delete_namespace());
    if (request.has_delete_node_pool())
        return must_remove(write, "node_pools", request.delete_node_pool());
    return job_effect_fault(write);
}

std::string other_change(const Store& before, const Store& after, const std::string& id,
                         const std::string& space) {
    for (const std::string_view table :
         words_of("jobs variables namespaces node_pools settings autopilot "
                  "acl_policies acl_roles acl_tokens one_time_tokens")) {
        const std::string index = table == "jobs" ? "job_modify_index" : "modify_index";
        std::set<std::pair<std::string, std::uint64_t>> unmatched;
        for (const Store* const store : {&before, &after}) {
            for (const Row& row : store->rows(table)) {
                if (row.id == id && row.space == space) continue;
                const auto [entry, is_new] =
                    unmatched.emplace(row.key(), number_in(*row.body, index));
                if (!is_new) unmatched.erase(entry);
            }
        }
        if (unmatched.empty()) continue;
        const std::string& key = unmatched.begin()->first;
        return "changed " + (key.empty() ? "" : key + " in ") + "the " + in_words(table);
    }
    return {};
}

}  // namespace drover::sim::model::access
