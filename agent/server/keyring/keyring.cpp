// Loads, unwraps and generates root keys. See keyring.hpp.
#include "agent/server/keyring/keyring.hpp"

#include <algorithm>
#include <utility>

#include "agent/log/log.hpp"
#include "engine/state/features.hpp"

namespace drover::agent::secrets {
namespace {

// A new cluster reports the lowest feature level until its servers have agreed on one, so the level
// is polled a few times.
constexpr int new_cluster_polls = 20;
constexpr Duration new_cluster_pause = std::chrono::milliseconds{100};

}  // namespace

Result<UsableKeyPtr> KeySet::find(const std::string& raw_id) const {
    const auto found = unwrapped.find(raw_id);
    if (found != unwrapped.end()) return found->second;
    return fail(Errc::internal, "root key " + Uuid::from_raw(raw_id).value_or(Uuid{}).text() +
                                    " was removed from the keyring");
}

KeySetPtr Keyring::cached() const {
    const std::lock_guard lock{mutex_};
    return cached_;
}

BlockingRequests::Answer Keyring::list_stored(schema::Consistency consistency) {
    schema::Request request;
    request.set_consistency(consistency);
    request.mutable_query()->mutable_list_root_keys();
    return requests_.as_server(std::move(request));
}

// Each call retries the keys that could not be unwrapped, because the key file may exist by now.
Result<KeySetPtr> Keyring::refresh(schema::Consistency consistency) {
    const auto answer = list_stored(consistency);
    if (!answer) return tl::unexpected{answer.error()};
    const KeySetPtr before = cached();
    auto keys = std::make_shared<KeySet>();
    keys->index = (*answer)->index();
    for (const schema::RootKey& stored : (*answer)->root_keys().keys()) {
        auto key = before->find(stored.id());
        if (!key) key = unwrap_root_key(stored, protection_);
        if (!key && !before->unwrapped.contains(stored.id()))
            log(LogLevel::error, "server.keyring", key.error().message);
        keys->unwrapped.emplace(stored.id(), std::move(key));
        keys->listed.emplace_back(stored).clear_material();
        if (!protection_.empty() && is_unprotected(stored)) keys->unprotected.insert(stored.id());
        if (stored.state() != "active") continue;
        keys->active_id = stored.id();
        keys->active_algorithm = stored.algorithm();
    }
    const std::lock_guard lock{mutex_};
    if (keys->index >= cached_->index) cached_ = keys;
    return KeySetPtr{keys};
}

// The engine would also reject the key, but a leader of an older release could not explain why.
Result<void> Keyring::check_feature_level() {
    std::uint32_t level = 0;
    for (int poll = 0; poll < new_cluster_polls && level <= state::oldest_level; ++poll) {
        if (poll != 0) requests_.sleep(new_cluster_pause);
        const auto answer = requests_.feature_level(schema::DEFAULT);
        if (!answer) return tl::unexpected{answer.error()};
        level = *answer;
    }
    if (protection_.has_active_service() && level < state::release_0_5_level)
        return fail(Errc::unsupported,
                    "a key service needs feature level 5; run `drover operator upgrade finalize`");
    if (level >= state::access_level) return {};
    return fail(Errc::unsupported,
                "variables and identities need feature level 3, and the cluster is at level " +
                    std::to_string(level) +
                    "; once every server supports it, run `drover operator upgrade finalize`");
}

Result<KeySetPtr> Keyring::with_active_key() {
    if (KeySetPtr keys = cached(); keys->active()) return keys;
    auto keys = refresh();
    if (!keys || !(*keys)->active_id.empty()) return keys;
    if (auto may = check_feature_level(); !may) return tl::unexpected{may.error()};

    const std::lock_guard lock{add_mutex_};
    if (KeySetPtr meanwhile = cached(); !meanwhile->active_id.empty()) return meanwhile;
    if (!first_) {
        auto generated = generate_root_key(with_rsa, protection_);
        if (!generated) return tl::unexpected{generated.error()};
        first_ = std::move(*generated);
    }
    schema::Request change;
    *change.mutable_change_root_key()->mutable_add() = *first_;
    change.mutable_change_root_key()->set_only_first(true);
    const auto added = requests_.as_server(std::move(change));
    // A conflict means that another server added the first key.
    if (!added && added.error().code != Errc::conflict) return tl::unexpected{added.error()};
    first_.reset();
    return refresh();
}

Result<KeySetPtr> Keyring::with_sealing_key() {
    auto keys = with_active_key();
    if (!keys || !(*keys)->unprotected.contains((*keys)->active_id)) return keys;
    return protect();
}

void Keyring::warn_of_unprotected_keys(const std::string& why) {
    {
        const std::lock_guard lock{mutex_};
        if (std::exchange(last_warning_, why) == why) return;
    }
    log(LogLevel::warn, "server.keyring",
        "keyring.key_file does not protect all root keys yet, so a snapshot is enough to use "
        "them: " +
            why);
}

Result<bool> Keyring::all_have_key_file() {
    if (const auto may = protection_.has_active_service() ? check_feature_level() : Result<void>{};
        !may) {
        warn_of_unprotected_keys(may.error().message);
        return false;
    }
    const auto report = survey_.run();
    if (!report) return tl::unexpected{report.error()};
    if (report->problems.empty()) return true;
    warn_of_unprotected_keys(report->problems +
                             "; they are replaced as soon as every server runs with the same file");
    return false;
}

// Wrapping the active key in place would protect nothing: older log entries and snapshots hold the
// key unwrapped, and it would go on encrypting new secrets.
Result<KeySetPtr> Keyring::protect() {
    const auto is_possible = all_have_key_file();
    if (!is_possible) return tl::unexpected{is_possible.error()};
    if (!*is_possible) return refresh();

    const std::lock_guard lock{add_mutex_};
    auto keys = refresh();
    if (!keys || !(*keys)->unprotected.contains((*keys)->active_id)) return keys;
    warn_of_unprotected_keys("the active key is older than the setting, and is replaced now");
    auto generated = generate_root_key((*keys)->active_algorithm, protection_);
    if (!generated) return tl::unexpected{generated.error()};
    // Generating a key takes up to a second, and another server may have rotated in that time.
    keys = refresh();
    if (!keys || !(*keys)->unprotected.contains((*keys)->active_id)) return keys;
    schema::Request change;
    *change.mutable_change_root_key()->mutable_add() = std::move(*generated);
    change.mutable_change_root_key()->set_full(true);
    if (const auto added = requests_.as_server(std::move(change)); !added)
        return tl::unexpected{added.error()};
    return refresh();
}

Result<std::optional<schema::RootKey>> Keyring::rewrapped(const std::string& raw_id) {
    const auto is_possible = all_have_key_file();
    if (!is_possible) return tl::unexpected{is_possible.error()};
    if (!*is_possible) return std::optional<schema::RootKey>{};
    if (const auto fits = check_key_file(); !fits) return tl::unexpected{fits.error()};
    const auto answer = list_stored(schema::DEFAULT);
    if (!answer) return tl::unexpected{answer.error()};
    for (const schema::RootKey& stored : (*answer)->root_keys().keys()) {
        if (stored.id() != raw_id) continue;
        auto key = rewrap_root_key(stored, protection_);
        if (!key) return tl::unexpected{key.error()};
        return std::optional{std::move(*key)};
    }
    return std::optional<schema::RootKey>{};
}

// Unwraps the active key again, because the key file may have been replaced since it was last read.
Result<void> Keyring::check_key_file() {
    const auto answer = list_stored(schema::DEFAULT);
    if (!answer) return tl::unexpected{answer.error()};
    for (const schema::RootKey& stored : (*answer)->root_keys().keys()) {
        if (stored.state() != "active") continue;
        if (const auto key = unwrap_root_key(stored, protection_); !key)
            return tl::unexpected{key.error()};
    }
    return {};
}

Result<schema::RootKey> Keyring::generate(const std::string& algorithm, bool is_forced) {
    const auto keys = with_active_key();
    if (!keys) return tl::unexpected{keys.error()};
    if (const auto may = check_feature_level(); !may) return tl::unexpected{may.error()};
    if (const auto fits = is_forced ? Result<void>{} : check_key_file(); !fits)
        return tl::unexpected{fits.error()};
    // A server that is down or runs an older release does not block the rotation, because the
    // operator may know that it has the file.
    if (!is_forced && (*keys)->unprotected.contains((*keys)->active_id)) {
        const auto report = survey_.run();
        if (!report) return tl::unexpected{report.error()};
        if (report->is_lacking) {
            return fail(Errc::conflict,
                        "not every server could use a key that keyring.key_file "
                        "wraps: " +
                            report->problems + "; give every server the same file first");
        }
    }
    return generate_root_key(algorithm.empty() ? (*keys)->active_algorithm : algorithm,
                             protection_);
}

}  // namespace drover::agent::secrets
