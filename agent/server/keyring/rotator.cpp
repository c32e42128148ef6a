// See key_keeper.hpp.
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

constexpr Duration keeper_retry = std::chrono::seconds{1};
// While work waits for other servers, for an election or for the feature level.
constexpr Duration keeper_poll = std::chrono::seconds{1};
constexpr Duration rekey_gap = std::chrono::milliseconds{10};  // at most 100 variables a second
constexpr int keeper_page_size = 500;

std::string key_name(const std::string& raw_id) {
    return "root key " + Uuid::from_raw(raw_id).value_or(Uuid{}).text();
}

// Goes through a list of all namespaces until `take` returns false.
Result<void> for_each_page(Inquiries& inquiries, schema::Request question,
                           const std::function<bool(const schema::Response&)>& take) {
    question.set_namespace_("*");
    question.mutable_query()->set_per_page(keeper_page_size);
    while (true) {
        const auto page = inquiries.as_server(question);
        if (!page) return tl::unexpected{page.error()};
        if (!take(**page) || (*page)->next_token().empty()) return {};
        question.mutable_query()->set_next_token((*page)->next_token());
    }
}

}  // namespace

KeyKeeper::KeyKeeper(Inquiries& inquiries, Keyring& keyring, KeyringBlock rules,
                     std::function<bool()> leads)
    : inquiries_{inquiries},
      keyring_{keyring},
      rules_{std::move(rules)},
      leads_{std::move(leads)},
      thread_{[this] { run(); }} {}

void KeyKeeper::run() {
    bool has_waiting_work = true;
    while (inquiries_.rest(Duration{})) {
        const Duration pause =
            pause_of_key_chores(keyring_.known()->listed, rules_, io::wall_now());
        const bool polls = has_waiting_work && pause > keeper_poll;
        const auto followed = keyring_.follow(polls ? keeper_poll : pause);
        if (!followed) {
            inquiries_.rest(keeper_retry);
            continue;
        }
        has_waiting_work = protect_keys(**followed);
        has_waiting_work = seal_plain_secrets() || has_waiting_work;
        // A poll is no reason to look for keys to collect, which reads all allocations.
        const bool is_due =
            !polls || (*followed)->index != chores_index_ || io::now() >= next_chores_;
        if (!is_due || (*followed)->listed.empty() || !leads_()) continue;
        // A new leader may not have applied what the last one did.
        const auto keys = keyring_.refresh();
        if (!keys) continue;
        chores_index_ = (*keys)->index;
        next_chores_ = io::now() + pause_of_key_chores((*keys)->listed, rules_, io::wall_now());
        carry_out_all(due_key_chores((*keys)->listed, rules_, io::wall_now()), **keys);
    }
}

void KeyKeeper::carry_out_all(const std::vector<KeyChore>& chores, const KeySet& keys) {
    for (const KeyChore& chore : chores) note_trouble(carry_out(chore, keys));
}

void KeyKeeper::note_trouble(const Result<void>& done) {
    if (done || !inquiries_.rest(Duration{})) return;
    if (std::exchange(last_trouble_, done.error().message) != done.error().message)
        log(LogLevel::warn, "server.keyring", last_trouble_ + "; it is tried again later");
}

// A follower with the key file only warns: the leader may lack the file, and then knows of nothing.
bool KeyKeeper::protect_keys(const KeySet& keys) {
    // A restored snapshot may bring variables back under a key that had been emptied.
    if (std::exchange(emptied_index_, keys.index) != keys.index) emptied_.clear();
    if (keys.unprotected.empty()) return false;
    const auto chores = due_protection_chores(keys.listed, keys.unprotected);
    if (leads_()) {
        carry_out_all(chores, keys);
    } else if (keys.unprotected.contains(keys.active_id)) {
        (void)keyring_.all_have_key_file();
    }
    return true;
}

bool KeyKeeper::seal_plain_secrets() {
    const auto level = inquiries_.feature_level(schema::STALE);
    if (!level || *level < state::sealed_secrets_level) return true;
    const auto methods = auth_methods(schema::STALE);
    if (!methods) return true;
    bool has_found_some = false;
    for (const schema::AclAuthMethod& method : *methods) {
        if (!has_plain_secrets(method)) continue;
        has_found_some = true;
        if (!leads_()) continue;
        const auto done = reseal(method);
        note_trouble(done);
        if (!done) continue;
        log(LogLevel::warn, "server.keyring",
            "the secrets of auth method " + method.name() +
                " are sealed now; older log entries and snapshots hold them in plain text, so "
                "replace them at the provider");
    }
    return has_found_some;
}

Result<void> KeyKeeper::carry_out(const KeyChore& chore, const KeySet& keys) {
    using Kind = KeyChore::Kind;
    if (chore.kind == Kind::rekey) return rekey(chore.key_id);
    if (chore.kind == Kind::wrap) return wrap(chore.key_id);
    if (chore.kind == Kind::replace) return keyring_.protect().map([](const KeySetPtr&) {});
    if (chore.kind == Kind::collect) {
        const schema::RootKey& old = *std::ranges::find_if(
            keys.listed, [&](const schema::RootKey& one) { return one.id() == chore.key_id; });
        return collect(old, retirement_of(old, keys.listed));
    }
    schema::RootKeyChange wanted;
    if (chore.kind == Kind::activate) {
        wanted.set_activate(chore.key_id);
        return change(std::move(wanted), key_name(chore.key_id) + " is active now");
    }
    if (chore.kind == Kind::discard) {
        wanted.set_remove(chore.key_id);
        return change(std::move(wanted),
                      key_name(chore.key_id) + " is removed unused: the key file did not wrap it");
    }
    auto key = keyring_.generate({});
    if (!key) return tl::unexpected{key.error()};
    key->set_publish_time(chore.publish_time.value());
    *wanted.mutable_add() = *key;
    return change(std::move(wanted), key_name(key->id()) + " is prepublished");
}

Result<void> KeyKeeper::change(schema::RootKeyChange wanted, const std::string& news) {
    schema::Request request;
    *request.mutable_change_root_key() = std::move(wanted);
    const auto done = inquiries_.as_server(std::move(request));
    if (!done) return tl::unexpected{done.error()};
    log(LogLevel::info, "server.keyring", news);
    return {};
}

Result<std::vector<schema::Variable>> KeyKeeper::sealed_by(const std::string& key_id) {
    std::vector<schema::Variable> found;
    schema::Request question;
    question.mutable_query()->mutable_list_variables();
    const auto listed = for_each_page(inquiries_, question, [&](const schema::Response& page) {
        for (const schema::Variable& variable : page.variables().variables()) {
            if (variable.key_id() == key_id) found.push_back(variable);
        }
        return true;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return found;
}

// The list holds no configurations, so each method is read by itself.
Result<std::vector<schema::AclAuthMethod>> KeyKeeper::auth_methods(
    schema::Consistency consistency) {
    schema::Request question;
    question.set_consistency(consistency);
    question.mutable_query()->mutable_list_auth_methods();
    const auto listed = inquiries_.as_server(question);
    if (!listed) return tl::unexpected{listed.error()};
    std::vector<schema::AclAuthMethod> methods;
    for (const schema::AclAuthMethod& stub : (*listed)->acl().auth_methods()) {
        question.mutable_query()->set_auth_method(stub.name());
        const auto read = inquiries_.as_server(question);
        if (!read && read.error().code == Errc::not_found) continue;
        if (!read) return tl::unexpected{read.error()};
        methods.push_back((*read)->acl().auth_methods(0));
    }
    return methods;
}

// Seals all secrets of the method with the active key. A change in the meantime is a conflict.
Result<void> KeyKeeper::reseal(schema::AclAuthMethod method) {
    if (const auto fresh = keyring_.refresh(); !fresh) return tl::unexpected{fresh.error()};
    const auto keys = keyring_.with_sealing_key();
    if (!keys) return tl::unexpected{keys.error()};
    if (auto opened = open_secrets(**keys, method); !opened) return opened;
    if (auto closed = seal_secrets(**keys, method); !closed) return closed;
    schema::Request request;
    request.mutable_change_acl()->set_reseal(true);
    *request.mutable_change_acl()->mutable_put_auth_method() = std::move(method);
    const auto written = inquiries_.as_server(std::move(request));
    if (!written) return tl::unexpected{written.error()};
    return {};
}

Result<bool> KeyKeeper::rekey_all(const std::string& key_id) {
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
        if (!leads_() || !inquiries_.rest(rekey_gap)) return false;
        if (auto done = rekey_one(variable); !done) all = std::move(done);
    }
    if (!all) return tl::unexpected{all.error()};
    return true;
}

Result<void> KeyKeeper::rekey(const std::string& key_id) {
    const auto is_done = rekey_all(key_id);
    if (!is_done) return tl::unexpected{is_done.error()};
    if (!*is_done) return {};
    schema::RootKeyChange wanted;
    wanted.set_retire(key_id);
    return change(std::move(wanted), key_name(key_id) + " encrypts no variable any more");
}

// Older snapshots hold the key unwrapped, so it must first stop sealing anything.
Result<void> KeyKeeper::wrap(const std::string& key_id) {
    if (!emptied_.contains(key_id)) {
        const auto is_done = rekey_all(key_id);
        if (!is_done) return tl::unexpected{is_done.error()};
        if (!*is_done) return {};
        emptied_.insert(key_id);
    }
    const auto level = inquiries_.feature_level(schema::STALE);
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
    schema::RootKeyChange wanted;
    *wanted.mutable_rewrap() = std::move(**key);
    return change(std::move(wanted), key_name(key_id) + " is wrapped by the key file now");
}

// A variable that is written or removed meanwhile needs nothing more.
Result<void> KeyKeeper::rekey_one(const schema::Variable& listed) {
    schema::Request question;
    question.set_namespace_(listed.namespace_());
    question.mutable_query()->set_variable(listed.path());
    const auto read = inquiries_.as_server(std::move(question));
    if (!read && read.error().code == Errc::not_found) return {};
    if (!read) return tl::unexpected{read.error()};
    // This thread follows the keyring, and a re-keying may take minutes.
    const auto keys = keyring_.refresh(schema::STALE);
    if (!keys) return tl::unexpected{keys.error()};

    schema::Request request;
    request.set_namespace_(listed.namespace_());
    schema::VariableChange& wanted = *request.mutable_change_variable();
    schema::Variable& variable = *wanted.mutable_variable() = (*read)->variable();
    if (variable.sealed().empty()) return {};
    wanted.set_operation(schema::VariableChange::REKEY);
    wanted.set_check_index(variable.modify_index());
    if (auto opened = open_items(**keys, variable); !opened) return opened;
    if (auto closed = seal_items(**keys, variable); !closed) return closed;
    const auto written = inquiries_.as_server(std::move(request));
    if (!written) return tl::unexpected{written.error()};
    return {};
}

Result<bool> KeyKeeper::has_live_allocation_from(std::uint64_t index) {
    bool found = false;
    schema::Request question;
    question.mutable_query()->mutable_list_allocations();
    const auto listed = for_each_page(inquiries_, question, [&](const schema::Response& page) {
        found = std::ranges::any_of(page.allocations().allocations(), [&](const auto& one) {
            return one.create_index() <= index && !has_ended_on_node(one);
        });
        return !found;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return found;
}

Result<Duration> KeyKeeper::longest_node_identity() {
    schema::Request question;
    question.mutable_query()->mutable_list_nodes();
    question.mutable_query()->set_per_page(1);
    const auto nodes = inquiries_.as_server(question);
    if (!nodes) return tl::unexpected{nodes.error()};
    Duration longest{};
    if ((*nodes)->nodes().nodes().empty()) return longest;
    question.mutable_query()->mutable_list_node_pools();
    const auto listed = for_each_page(inquiries_, question, [&](const schema::Response& page) {
        for (const schema::NodePool& pool : page.node_pools().pools())
            longest = std::max(longest, node_identity_ttl_in(pool));
        return true;
    });
    if (!listed) return tl::unexpected{listed.error()};
    return longest;
}

// An identity without a TTL lasts as long as its allocation, and nobody notes which key signed it.
// So a key stays while any allocation runs that is older than the key's retirement.
Result<void> KeyKeeper::collect(const schema::RootKey& key, WallTime retired) {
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
    schema::RootKeyChange wanted;
    wanted.set_remove(key.id());
    return change(std::move(wanted), key_name(key.id()) + " is removed: nothing needs it");
}

}  // namespace drover::agent::secrets
