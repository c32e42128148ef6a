#include "engine/control/keys/key_rotator.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/deadline.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/keys/key_usage.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/sealed_volumes.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "engine/state/view.hpp"

namespace drover::control {
namespace {

using ActionKind = KeyAction::Kind;
using WorkKind = KeyWork::Kind;

constexpr Duration reload_retry = std::chrono::seconds{1};
constexpr Duration survey_interval = std::chrono::seconds{1};
constexpr Duration failed_round_retry = std::chrono::seconds{10};
constexpr Duration reseal_gap = std::chrono::milliseconds{10};  // at most 100 variables a second

std::vector<schema::RootKey> root_keys_in(const state::StateView& view) {
    std::vector<schema::RootKey> keys;
    for (const auto& key : view.tables().of<state::RootKeys>().all()) keys.push_back(*key);
    return keys;
}

KeyWork key_change(WorkKind kind, schema::RootKeyChange change) {
    auto request = std::make_shared<schema::Request>();
    *request->mutable_change_root_key() = std::move(change);
    return {kind, std::move(request)};
}

Report about_key(const schema::RootKey& key, const std::string& text) {
    return {Severity::info, "root key " + state::to_uuid(key.id()).text() + " " + text};
}

// These writes fail with a conflict if the secret is changed in the meantime.
KeyWork resealing_of(const schema::Variable& variable) {
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_(variable.namespace_());
    schema::VariableChange& change = *request->mutable_change_variable();
    change.set_operation(schema::VariableChange::REKEY);
    change.set_check_index(variable.modify_index());
    *change.mutable_variable() = variable;
    return {WorkKind::reseal_variable, std::move(request)};
}

KeyWork resealing_of(const schema::AclAuthMethod& method) {
    auto request = std::make_shared<schema::Request>();
    request->mutable_change_acl()->set_reseal(true);
    *request->mutable_change_acl()->mutable_put_auth_method() = method;
    return {WorkKind::reseal_method, std::move(request)};
}

KeyWork resealing_of(const schema::CsiVolume& volume) {
    auto request = std::make_shared<schema::Request>();
    request->mutable_csi()->set_kind(schema::CsiRequest::RESEAL);
    *request->mutable_csi()->mutable_volume() = volume;
    return {WorkKind::reseal_volume, std::move(request)};
}

// An empty `key_id` stands for plain text.
bool needs_resealing(const schema::CsiVolume& volume, const std::string& key_id) {
    return key_id.empty() ? state::has_plain_secrets(volume)
                          : std::ranges::count(state::sealing_keys_of(volume), key_id) != 0;
}

}  // namespace

struct KeyRotator::Turn {
    Instant now;
    WallTime wall;
    const state::StateView& view;
    bool leads;
    std::vector<KeyEffect>& effects;
};

void KeyRotator::step(Instant now, WallTime wall, const state::StateView& view, bool leads,
                      std::vector<KeyEffect>& effects) {
    const Turn turn{now, wall, view, leads, effects};
    const auto has_come = [now](std::optional<Instant> time) { return time && *time <= now; };
    observe(turn);
    if (!is_reloading_ && has_come(reload_at_)) {
        reload_at_.reset();
        is_reloading_ = true;
        effects.emplace_back(KeyWork{WorkKind::reload});
    }
    if (in_flight_ || now < not_before_) return;
    if (round_.empty() && has_come(round_at_)) plan_round(turn);
    while (!in_flight_ && !round_.empty()) {
        in_flight_ = write_for(round_.front(), turn);
        round_.pop_front();
    }
    if (!in_flight_ && has_come(survey_at_)) {
        survey_at_.reset();
        in_flight_ = Write{{WorkKind::survey}};
    }
    if (in_flight_) effects.emplace_back(in_flight_->work);
}

void KeyRotator::observe(const Turn& turn) {
    const std::uint64_t keys_index = turn.view.table_index(state::Table::root_keys);
    if (std::exchange(keys_index_, keys_index) != keys_index) reload_at_ = turn.now;
    const std::array<std::uint64_t, 4> now{
        keys_index, turn.view.table_index(state::Table::auth_methods),
        turn.view.table_index(state::Table::csi_operations), turn.view.feature_level()};
    if (std::exchange(observed_, now) != now) round_at_ = turn.now;
    if (std::exchange(leads_, turn.leads) == turn.leads) return;
    round_.clear();
    round_at_ = turn.now;
}

void KeyRotator::finish(Instant now, WorkKind kind, const Result<void>& outcome,
                        std::vector<KeyEffect>& effects) {
    if (kind == WorkKind::reload) {
        is_reloading_ = false;
        if (!outcome) reload_at_ = earlier(reload_at_, now + reload_retry);
        return;
    }
    const std::optional<Write> write = std::exchange(in_flight_, std::nullopt);
    not_before_ = kind == WorkKind::reseal_variable ? now + reseal_gap : now;
    if (kind == WorkKind::survey) {
        SOMETIMES("control.key_survey_ends");
        surveyed_at_ = now;
        all_have_key_file_ = outcome.has_value();
        outcome ? round_at_ = now : survey_at_ = now + survey_interval;
    } else if (!outcome) {
        round_at_ = earlier(round_at_, now + failed_round_retry);
        if (std::exchange(last_error_, outcome.error().message) != outcome.error().message)
            effects.emplace_back(Report{Severity::warning, last_error_ + "; this will be retried"});
    } else if (write && write->success) {
        effects.emplace_back(*write->success);
    }
}

std::optional<Instant> KeyRotator::next_deadline() const {
    const std::optional<Instant> reload = is_reloading_ ? std::nullopt : reload_at_;
    if (in_flight_) return reload;
    const auto work = round_.empty() ? earlier(round_at_, survey_at_) : not_before_;
    return work ? earlier(reload, std::max(*work, not_before_)) : reload;
}

void KeyRotator::plan_round(const Turn& turn) {
    round_at_.reset();
    const std::vector<schema::RootKey> keys = root_keys_in(turn.view);
    std::set<std::string> unprotected;
    for (const schema::RootKey& key : keys) {
        if (rules_.is_unprotected != nullptr && rules_.is_unprotected(key))
            unprotected.insert(key.id());
    }
    const std::vector<KeyAction> of_key_file = due_key_file_actions(keys, unprotected);
    plan_key_file_actions(of_key_file, turn);
    if (!turn.leads) return;
    for (const auto& method : turn.view.tables().of<state::AuthMethods>().all()) {
        if (turn.view.feature_level() >= state::sealed_secrets_level && has_plain_secrets(*method))
            round_.push_back({.method = method->name()});
    }
    if (turn.view.feature_level() >= state::sealed_volumes_level) plan_volumes({}, turn);
    if (keys.empty()) return;
    // A new key would be wrapped by the key file, which some server may still lack.
    const bool awaits_key_file =
        !of_key_file.empty() && of_key_file.front().kind == ActionKind::replace;
    for (KeyAction& action : due_key_actions(keys, rules_, turn.wall)) {
        if (action.kind == ActionKind::prepublish && awaits_key_file) continue;
        if (action.kind == ActionKind::rekey) plan_resealing(action.key_id, turn);
        round_.push_back({std::move(action)});
    }
    round_at_ = turn.now + time_until_next_action(keys, rules_, turn.wall);
}

// A follower surveys only so that its host logs what is missing. The leader may have no key file,
// and would then see nothing to warn about.
void KeyRotator::plan_key_file_actions(const std::vector<KeyAction>& actions, const Turn& turn) {
    const bool all_have_file = std::exchange(all_have_key_file_, false);
    const bool can_wrap = turn.view.feature_level() >= state::sealed_secrets_level;
    survey_at_.reset();
    for (const KeyAction& action : actions) {
        const bool needs_survey = action.kind == ActionKind::replace ||
                                  (action.kind == ActionKind::wrap && turn.leads && can_wrap);
        if (needs_survey) survey_at_ = std::max(turn.now, surveyed_at_ + survey_interval);
        if (!turn.leads) continue;
        // Older snapshots hold the key unwrapped, so its secrets move to another key first.
        if (action.kind == ActionKind::wrap) plan_resealing(action.key_id, turn);
        if (!needs_survey || all_have_file) round_.push_back({action});
    }
}

void KeyRotator::plan_resealing(const std::string& key_id, const Turn& turn) {
    const KeyAction of_key{ActionKind::rekey, key_id};
    plan_volumes(of_key, turn);
    for (const auto& method : turn.view.tables().of<state::AuthMethods>().all()) {
        if (state::has_secret_sealed_by(*method, key_id))
            round_.push_back({.action = of_key, .method = method->name()});
    }
    for (const auto& variable : turn.view.tables().of<state::Variables>().all()) {
        if (variable->key_id() == key_id)
            round_.push_back({of_key, variable->namespace_(), variable->path()});
    }
}

void KeyRotator::plan_volumes(const KeyAction& action, const Turn& turn) {
    for (const auto& volume : turn.view.tables().of<state::CsiVolumes>().all()) {
        if (needs_resealing(*volume, action.key_id))
            round_.push_back(
                {.action = action, .namespace_ = volume->namespace_(), .volume = volume->id()});
    }
}

std::optional<KeyRotator::Write> KeyRotator::write_for(const Item& item, const Turn& turn) {
    if (!item.variable.empty()) {
        SOMETIMES("control.variable_resealed");
        const auto variable = turn.view.find<state::Variables>({item.namespace_, item.variable});
        if (!variable || variable->key_id() != item.action.key_id) return std::nullopt;
        return Write{resealing_of(*variable)};
    }
    if (!item.volume.empty()) {
        const auto volume = turn.view.find<state::CsiVolumes>({item.namespace_, item.volume});
        if (!volume || !needs_resealing(*volume, item.action.key_id)) return std::nullopt;
        return Write{resealing_of(*volume)};
    }
    if (item.method.empty()) return key_write_for(item.action, turn);
    const auto method = turn.view.find<state::AuthMethods>(item.method);
    if (method && has_plain_secrets(*method)) {
        return Write{resealing_of(*method),
                     Report{Severity::warning,
                            "the secrets of auth method " + item.method +
                                " are encrypted now; older log entries and snapshots hold them in "
                                "plain text, so replace them at the provider"}};
    }
    if (!method || !state::has_secret_sealed_by(*method, item.action.key_id)) return std::nullopt;
    return Write{resealing_of(*method)};
}

std::optional<KeyRotator::Write> KeyRotator::key_write_for(const KeyAction& action,
                                                           const Turn& turn) {
    schema::RootKeyChange change;
    if (action.kind == ActionKind::prepublish) {
        SOMETIMES("control.key_prepublished");
        change.mutable_add()->set_publish_time(action.publish_time.value());
        return Write{key_change(WorkKind::prepublish, change),
                     Report{Severity::info, "a new root key is prepublished"}};
    }
    const auto key = turn.view.find<state::RootKeys>(state::to_uuid(action.key_id));
    if (!key) return std::nullopt;
    const auto write = [&](const std::string& text) {
        return Write{key_change(WorkKind::write, change), about_key(*key, text)};
    };
    switch (action.kind) {
        case ActionKind::activate:
            change.set_activate(key->id());
            return write("is active now");
        case ActionKind::rekey:
            if (encrypts_a_secret(turn.view, key->id())) return std::nullopt;
            change.set_retire(key->id());
            return write("encrypts no variable any more");
        case ActionKind::collect:
            if (may_be_in_use(turn.view, *key, retirement_time(*key, root_keys_in(turn.view)),
                              turn.wall))
                return std::nullopt;
            change.set_remove(key->id());
            return write("was removed because it is no longer in use");
        case ActionKind::discard:
            change.set_remove(key->id());
            return write("was removed before use, because the key file did not wrap it");
        case ActionKind::replace:
            change.mutable_add();
            change.set_full(true);
            return Write{key_change(WorkKind::replace, change)};
        case ActionKind::wrap:
            return wrap(*key, turn);
        case ActionKind::prepublish:
            break;
    }
    return std::nullopt;
}

std::optional<KeyRotator::Write> KeyRotator::wrap(const schema::RootKey& key, const Turn& turn) {
    if (encrypts_a_secret(turn.view, key.id())) return std::nullopt;
    if (turn.view.feature_level() >= state::sealed_secrets_level) {
        SOMETIMES("control.key_wrapped");
        schema::RootKeyChange change;
        change.mutable_rewrap()->set_id(key.id());
        return Write{key_change(WorkKind::rewrap, change),
                     about_key(key, "is wrapped by the key file now")};
    }
    if (!std::exchange(has_warned_of_level_, true)) {
        turn.effects.emplace_back(Report{
            Severity::warning,
            "keyring.key_file does not protect all root keys yet, so a snapshot is enough to use "
            "them: inactive keys encrypt nothing any more, but identities that they sign are still "
            "accepted; they are wrapped after `drover operator upgrade finalize`"});
    }
    return std::nullopt;
}

}  // namespace drover::control
