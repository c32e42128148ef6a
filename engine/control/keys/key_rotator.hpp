// Maintains the root keys. On the leader it rotates, re-keys and removes them as key_policy.hpp
// decides, and encrypts the plain-text secrets of auth methods and CSI volumes. On every server it
// has the host reload the keys when they change.
//
// A host steps the rotator after each step of its server. The host does the cryptography, and sends
// the resulting write to that server.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/control/keys/key_policy.hpp"

namespace drover::schema {
class Request;
}
namespace drover::state {
class StateView;
}

namespace drover::control {

// The host completes each of these with KeyRotator::finish().
struct KeyWork {
    enum class Kind : std::uint8_t {
        reload,  // read the keys from this server's state
        survey,  // succeeds if every server has this server's key file
        // The other kinds send `request`, after the host has:
        write,            // done nothing to it
        prepublish,       // generated the key to add
        replace,          // generated the key to add, wrapped by the key file
        rewrap,           // wrapped the key's material with the key file
        reseal_variable,  // encrypted the variable with the active key
        reseal_method,    // encrypted the auth method's secrets with the active key
        reseal_volume,    // encrypted the CSI volume's secrets with the active key
    };
    Kind kind{};
    std::shared_ptr<const schema::Request> request{};
};
using KeyEffect = std::variant<KeyWork, Report>;

class KeyRotator {
public:
    explicit KeyRotator(const KeyRules& rules) : rules_{rules} {}

    // `leads` means that the server is the leader and has applied the entries of earlier terms.
    void step(Instant now, WallTime wall, const state::StateView& view, bool leads,
              std::vector<KeyEffect>& effects);
    // At most one reload and one work of another kind are in flight.
    void finish(Instant now, KeyWork::Kind kind, const Result<void>& outcome,
                std::vector<KeyEffect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

private:
    struct Turn;
    // One write of a round. It is checked against the state again when its time comes.
    struct Item {
        KeyAction action{};
        std::string namespace_{}, variable{};  // set to re-encrypt a variable
        std::string method{};                  // set to re-encrypt an auth method
        std::string volume{};  // set, with the namespace, to re-encrypt a CSI volume
    };
    struct Write {
        KeyWork work;
        std::optional<Report> success{};
    };

    void observe(const Turn& turn);
    void plan_round(const Turn& turn);
    void plan_key_file_actions(const std::vector<KeyAction>& actions, const Turn& turn);
    void plan_resealing(const std::string& key_id, const Turn& turn);
    void plan_volumes(const KeyAction& action, const Turn& turn);
    [[nodiscard]] std::optional<Write> write_for(const Item& item, const Turn& turn);
    [[nodiscard]] std::optional<Write> key_write_for(const KeyAction& action, const Turn& turn);
    [[nodiscard]] std::optional<Write> wrap(const schema::RootKey& key, const Turn& turn);

    KeyRules rules_;
    // A new round is due when one of these changes.
    std::array<std::uint64_t, 4> observed_{};
    bool leads_{};

    std::uint64_t keys_index_{};
    std::optional<Instant> reload_at_;
    bool is_reloading_{};

    std::deque<Item> round_;
    std::optional<Write> in_flight_;
    Instant not_before_{};
    std::optional<Instant> round_at_, survey_at_;
    Instant surveyed_at_{};
    bool all_have_key_file_{};  // as the latest survey found; holds for one round
    bool has_warned_of_level_{};
    std::string last_error_;
};

}  // namespace drover::control
