// The loop that watches the keyring and executes key maintenance. See rotator.hpp.
#include "agent/server/keyring/rotator.hpp"

#include <algorithm>
#include <utility>

#include "agent/log/log.hpp"
#include "agent/server/keyring/identity_claims.hpp"
#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::secrets {
namespace {

constexpr Duration rotator_retry_delay = std::chrono::seconds{1};
// The poll interval while work is waiting for other servers, an election or the feature level.
constexpr Duration rotator_poll_interval = std::chrono::seconds{1};
constexpr Duration rekey_gap = std::chrono::milliseconds{10};  // at most 100 variables a second
constexpr int rotator_page_size = 500;

std::string key_name(const std::string& raw_id) {
    return "root key " + Uuid::from_raw(raw_id).value_or(Uuid{}).text();
}

// Pages through a list across all namespaces until `take` returns false.
Result<void> for_each_page(BlockingRequests& requests, schema::Request query,
                           const std::function<bool(const schema::Response&)>& take) {
    query.set_namespace_("*");
    query.mutable_query()->set_per_page(rotator_page_size);
    while (true) {
        const auto page = requests.as_server(query);
        if (!page) return tl::unexpected{page.error()};
        if (!take(**page) || (*page)->next_token().empty()) return {};
        query.mutable_query()->set_next_token((*page)->next_token());
    }
}

}  // namespace

KeyRotator::KeyRotator(BlockingRequests& requests, Keyring& keyring, KeyringBlock rules,
                       std::function<bool()> leads)
    : requests_{requests},
      keyring_{keyring},
      rules_{std::move(rules)},
      leads_{std::move(leads)},
      thread_{[this] { run(); }} {}

void KeyRotator::run() {
    bool has_waiting_work = true;
    while (requests_.sleep_unless_stopped(Duration{})) {
        const Duration pause =
            time_until_next_action(keyring_.cached()->listed, rules_, io::wall_now());
        const bool polls = has_waiting_work && pause > rotator_poll_interval;
        const auto followed = keyring_.watch(polls ? rotator_poll_interval : pause);
        if (!followed) {
            requests_.sleep_unless_stopped(rotator_retry_delay);
            continue;
        }
        has_waiting_work = protect_keys(**followed);
        has_waiting_work = seal_plain_secrets() || has_waiting_work;
        // A mere poll does not trigger key garbage collection, which reads all allocations.
        const bool is_due =
            !polls || (*followed)->index != actions_index_ || io::now() >= next_actions_;
        if (!is_due || (*followed)->listed.empty() || !leads_()) continue;
        // Use a consistent read, because a new leader may not have applied its predecessor's
        // changes.
        const auto keys = keyring_.refresh();
        if (!keys) continue;
        actions_index_ = (*keys)->index;
        next_actions_ = io::now() + time_until_next_action((*keys)->listed, rules_, io::wall_now());
        execute_all(due_key_actions((*keys)->listed, rules_, io::wall_now()), **keys);
    }
}

void KeyRotator::execute_all(const std::vector<KeyAction>& actions, const KeySet& keys) {
    for (const KeyAction& action : actions) log_failure(execute_action(action, keys));
}

void KeyRotator::log_failure(const Result<void>& done) {
    if (done || !requests_.sleep_unless_stopped(Duration{})) return;
    if (std::exchange(last_error_, done.error().message) != done.error().message)
        log(LogLevel::warn, "server.keyring", last_error_ + "; this will be retried");
}

// A follower with a key file only logs a warning. The leader may have no key file, and would then
// see nothing to warn about.
bool KeyRotator::protect_keys(const KeySet& keys) {
    // A snapshot restore may bring back variables that are encrypted with an emptied key.
    if (std::exchange(emptied_index_, keys.index) != keys.index) emptied_.clear();
    if (keys.unprotected.empty()) return false;
    const auto actions = due_key_file_actions(keys.listed, keys.unprotected);
    if (leads_()) {
        execute_all(actions, keys);
    } else if (keys.unprotected.contains(keys.active_id)) {
        (void)keyring_.all_have_key_file();
    }
    return true;
}

bool KeyRotator::seal_plain_secrets() {
    const auto level = requests_.feature_level(schema::STALE);
    if (!level || *level < state::sealed_secrets_level) return true;
    const auto methods = auth_methods(schema::STALE);
    if (!methods) return true;
    bool has_found_some = false;
    for (const schema::AclAuthMethod& method : *methods) {
        if (!has_plain_secrets(method)) continue;
        has_found_some = true;
        if (!leads_()) continue;
        const auto done = reseal(method);
        log_failure(done);
        if (!done) continue;
        log(LogLevel::warn, "server.keyring",
            "the secrets of auth method " + method.name() +
                " are encrypted now; older log entries and snapshots hold them in plain text, so "
                "replace them at the provider");
    }
    return has_found_some;
}

Result<void> KeyRotator::execute_action(const KeyAction& action, const KeySet& keys) {
    using Kind = KeyAction::Kind;
    if (action.kind == Kind::rekey) return rekey(action.key_id);
    if (action.kind == Kind::wrap) return wrap(action.key_id);
    if (action.kind == Kind::replace) return keyring_.protect().map([](const KeySetPtr&) {});
    if (action.kind == Kind::collect) {
        const schema::RootKey& old = *std::ranges::find_if(
            keys.listed, [&](const schema::RootKey& one) { return one.id() == action.key_id; });
        return collect(old, retirement_time(old, keys.listed));
    }
    schema::RootKeyChange update;
    if (action.kind == Kind::activate) {
        update.set_activate(action.key_id);
        return change(std::move(update), key_name(action.key_id) + " is active now");
    }
    if (action.kind == Kind::discard) {
        update.set_remove(action.key_id);
        return change(std::move(update),
                      key_name(action.key_id) +
                          " was removed before use, because the key file did not wrap it");
    }
    auto key = keyring_.generate({});
    if (!key) return tl::unexpected{key.error()};
    key->set_publish_time(action.publish_time.value());
    *update.mutable_add() = *key;
    return change(std::move(update), key_name(key->id()) + " is prepublished");
}

Result<void> KeyRotator::change(schema::RootKeyChange update, const std::string& log_text) {
    schema::Request request;
    *request.mutable_change_root_key() = std::move(update);
    const auto done = requests_.as_server(std::move(request));
    if (!done) return tl::unexpected{done.error()};
    log(LogLevel::info, "server.keyring", log_text);
    return {};
}

Result<std::vector<schema::Variable>> KeyRotator::sealed_by(const std::string& key_id) {
    std::vector<schema::Variable> found;
    schema::Request query;
    query.mutable_query()->mutable_list_variables();
    const auto listed = for_each_page(requests_, query, [&](const schema::Response& page) {
        for (const schema::Variable& variable : page.variables().variables()) {
            if (variable.key_id() == key_id) found.push_back(variable);
        }
        return true;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return found;
}

// The list response omits the configurations, so each method is read separately.
Result<std::vector<schema::AclAuthMethod>> KeyRotator::auth_methods(
    schema::Consistency consistency) {
    schema::Request query;
    query.set_consistency(consistency);
    query.mutable_query()->mutable_list_auth_methods();
    const auto listed = requests_.as_server(query);
    if (!listed) return tl::unexpected{listed.error()};
    std::vector<schema::AclAuthMethod> methods;
    for (const schema::AclAuthMethod& stub : (*listed)->acl().auth_methods()) {
        query.mutable_query()->set_auth_method(stub.name());
        const auto read = requests_.as_server(query);
        if (!read && read.error().code == Errc::not_found) continue;
        if (!read) return tl::unexpected{read.error()};
        methods.push_back((*read)->acl().auth_methods(0));
    }
    return methods;
}

// Encrypts all secrets of the method with the active key. The write fails with a conflict if the
// method was changed in the meantime.
Result<void> KeyRotator::reseal(schema::AclAuthMethod method) {
    if (const auto fresh = keyring_.refresh(); !fresh) return tl::unexpected{fresh.error()};
    const auto keys = keyring_.with_sealing_key();
    if (!keys) return tl::unexpected{keys.error()};
    if (auto opened = open_secrets(**keys, method); !opened) return opened;
    if (auto closed = seal_secrets(**keys, method); !closed) return closed;
    schema::Request request;
    request.mutable_change_acl()->set_reseal(true);
    *request.mutable_change_acl()->mutable_put_auth_method() = std::move(method);
    const auto written = requests_.as_server(std::move(request));
    if (!written) return tl::unexpected{written.error()};
    return {};
}

Result<bool> KeyRotator::rekey_all(const std::string& key_id) {
    const auto methods = auth_methods(schema::DEFAULT);
    if (!methods) return tl::unexpected{methods.error()};
    const auto variables = sealed_by(key_id);
    if (!variables) return tl::unexpected{variables.error()};
    Result<void> all;
    for (const schema::AclAuthMethod& method : *methods) {
        if (!has_secret_sealed_by(method, key_id)) continue;
        if (auto done = reseal(method); !done) all = std::move(done);
    }
    for (const schema::Variable& variable : *variables) {
        if (!leads_() || !requests_.sleep_unless_stopped(rekey_gap)) return false;
        if (auto done = rekey_one(variable); !done) all = std::move(done);
    }
    if (!all) return tl::unexpected{all.error()};
    return true;
}

Result<void> KeyRotator::rekey(const std::string& key_id) {
    const auto is_done = rekey_all(key_id);
    if (!is_done) return tl::unexpected{is_done.error()};
    if (!*is_done) return {};
    schema::RootKeyChange update;
    update.set_retire(key_id);
    return change(std::move(update), key_name(key_id) + " encrypts no variable any more");
}

// Older snapshots hold the key unwrapped, so its secrets are first re-encrypted with another key.
Result<void> KeyRotator::wrap(const std::string& key_id) {
    if (!emptied_.contains(key_id)) {
        const auto is_done = rekey_all(key_id);
        if (!is_done) return tl::unexpected{is_done.error()};
        if (!*is_done) return {};
        emptied_.insert(key_id);
    }
    const auto level = requests_.feature_level(schema::STALE);
    if (!level) return tl::unexpected{level.error()};
    if (*level < state::sealed_secrets_level) {
        keyring_.warn_of_unprotected_keys(
            "inactive keys encrypt nothing any more, but identities that they sign are still "
            "accepted; they are wrapped after `drover operator upgrade finalize`");
        return {};
    }
    auto key = keyring_.rewrapped(key_id);
    if (!key) return tl::unexpected{key.error()};
    if (!*key) return {};
    schema::RootKeyChange update;
    *update.mutable_rewrap() = std::move(**key);
    return change(std::move(update), key_name(key_id) + " is wrapped by the key file now");
}

// Re-encrypts one variable. A variable that is written or removed in the meantime needs no
// re-keying.
Result<void> KeyRotator::rekey_one(const schema::Variable& listed) {
    schema::Request query;
    query.set_namespace_(listed.namespace_());
    query.mutable_query()->set_variable(listed.path());
    const auto read = requests_.as_server(std::move(query));
    if (!read && read.error().code == Errc::not_found) return {};
    if (!read) return tl::unexpected{read.error()};
    // Refresh here, because this is the thread that watches the keyring and a re-keying may take
    // minutes.
    const auto keys = keyring_.refresh(schema::STALE);
    if (!keys) return tl::unexpected{keys.error()};

    schema::Request request;
    request.set_namespace_(listed.namespace_());
    schema::VariableChange& update = *request.mutable_change_variable();
    schema::Variable& variable = *update.mutable_variable() = (*read)->variable();
    if (variable.sealed().empty()) return {};
    update.set_operation(schema::VariableChange::REKEY);
    update.set_check_index(variable.modify_index());
    if (auto opened = open_items(**keys, variable); !opened) return opened;
    if (auto closed = seal_items(**keys, variable); !closed) return closed;
    const auto written = requests_.as_server(std::move(request));
    if (!written) return tl::unexpected{written.error()};
    return {};
}

Result<bool> KeyRotator::has_live_allocation_from(std::uint64_t index) {
    bool found = false;
    schema::Request query;
    query.mutable_query()->mutable_list_allocations();
    const auto listed = for_each_page(requests_, query, [&](const schema::Response& page) {
        found = std::ranges::any_of(page.allocations().allocations(), [&](const auto& one) {
            return one.create_index() <= index && !has_ended_on_node(one);
        });
        return !found;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return found;
}

Result<Duration> KeyRotator::longest_node_identity() {
    schema::Request query;
    query.mutable_query()->mutable_list_nodes();
    query.mutable_query()->set_per_page(1);
    const auto nodes = requests_.as_server(query);
    if (!nodes) return tl::unexpected{nodes.error()};
    Duration longest{};
    if ((*nodes)->nodes().nodes().empty()) return longest;
    query.mutable_query()->mutable_list_node_pools();
    const auto listed = for_each_page(requests_, query, [&](const schema::Response& page) {
        for (const schema::NodePool& pool : page.node_pools().pools())
            longest = std::max(longest, node_identity_ttl_in(pool));
        return true;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return longest;
}

// An identity without a TTL is valid as long as its allocation runs, and its signing key is not
// recorded. A key is therefore kept while any allocation from before its retirement is running.
Result<void> KeyRotator::collect(const schema::RootKey& key, WallTime retired) {
    const auto of_nodes = longest_node_identity();
    if (!of_nodes) return tl::unexpected{of_nodes.error()};
    if (io::wall_now() - retired <= *of_nodes) return {};
    const auto may_have_signed = has_live_allocation_from(key.modify_index());
    if (!may_have_signed) return tl::unexpected{may_have_signed.error()};
    if (*may_have_signed) return {};
    const auto variables = sealed_by(key.id());
    if (!variables) return tl::unexpected{variables.error()};
    if (!variables->empty()) return {};
    const auto methods = auth_methods(schema::DEFAULT);
    if (!methods) return tl::unexpected{methods.error()};
    const auto needs_it = [&](const auto& method) {
        return has_secret_sealed_by(method, key.id());
    };
    if (std::ranges::any_of(*methods, needs_it)) return {};
    schema::RootKeyChange update;
    update.set_remove(key.id());
    return change(std::move(update),
                  key_name(key.id()) + " was removed because it is no longer in use");
}

}  // namespace drover::agent::secrets
