// See key_keeper.hpp.
#include "agent/secrets/key_keeper.hpp"

#include <algorithm>
#include <utility>

#include "agent/log.hpp"
#include "agent/secrets/identity_claims.hpp"
#include "agent/secrets/sealed_items.hpp"
#include "io/clock.hpp"

namespace drover::agent::secrets {
namespace {

constexpr Duration keeper_retry = std::chrono::seconds{1};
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
    while (inquiries_.rest(Duration{})) {
        const auto followed =
            keyring_.follow(pause_of_key_chores(keyring_.known()->listed, rules_, io::wall_now()));
        if (!followed) inquiries_.rest(keeper_retry);
        if (!followed || (*followed)->listed.empty() || !leads_()) continue;
        // A new leader may not have applied what the last one did.
        const auto keys = keyring_.refresh();
        if (!keys) continue;
        for (const KeyChore& chore : due_key_chores((*keys)->listed, rules_, io::wall_now())) {
            const auto done = carry_out(chore, **keys);
            if (done || !inquiries_.rest(Duration{})) continue;
            if (std::exchange(last_trouble_, done.error().message) != done.error().message)
                log(LogLevel::warn, "server.keyring", last_trouble_ + "; it is tried again later");
        }
    }
}

Result<void> KeyKeeper::carry_out(const KeyChore& chore, const KeySet& keys) {
    using Kind = KeyChore::Kind;
    if (chore.kind == Kind::rekey) return rekey(chore.key_id);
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

Result<void> KeyKeeper::rekey(const std::string& key_id) {
    const auto variables = sealed_by(key_id);
    if (!variables) return tl::unexpected{variables.error()};
    Result<void> all;
    for (const schema::Variable& variable : *variables) {
        if (!leads_() || !inquiries_.rest(rekey_gap)) return {};
        if (auto done = rekey_one(variable); !done) all = std::move(done);
    }
    if (!all) return all;
    schema::RootKeyChange wanted;
    wanted.set_retire(key_id);
    return change(std::move(wanted), key_name(key_id) + " encrypts no variable any more");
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
    schema::RootKeyChange wanted;
    wanted.set_remove(key.id());
    return change(std::move(wanted), key_name(key.id()) + " is removed: nothing needs it");
}

}  // namespace drover::agent::secrets
