// What Reception does with keys to one request on its way in, and to its answer on the way out.
#pragma once

#include <string>

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// Each direction has a step that never waits, and says where it cannot do without.
class Admission {
public:
    Admission(const Config& config, Inquiries& inquiries, Keyring& keyring)
        : config_{config}, inquiries_{inquiries}, keyring_{keyring} {}

    // False for nearly all requests: they pass as they are.
    [[nodiscard]] bool concerns(const schema::Request& request) const;
    // Whether admit() may seal something in it, which the leader refuses if the key is outdated.
    [[nodiscard]] static bool holds_secrets(const schema::Request& request);

    enum class Patience : std::uint8_t { none, waits };
    struct Admitted {
        bool must_wait{};     // try again with patience, on a thread that may wait
        std::string doubt{};  // why its JWT was not believed
    };
    // Verifies a JWT, seals secrets, generates a root key. What the sender vouched is cleared
    // before.
    [[nodiscard]] Result<Admitted> admit(schema::Request& request, Patience patience);

    // The answer as the asker gets it. Null where it must be tried again with patience.
    [[nodiscard]] server::ResponsePtr release(const schema::Request& request,
                                              const std::string& doubt,
                                              server::ResponsePtr response, Patience patience);

private:
    [[nodiscard]] bool believes_jwt(const schema::Request& request) const;
    [[nodiscard]] Admitted vouch(schema::Request& request, Patience patience);
    [[nodiscard]] Result<void> prepare_variable(schema::Request& request, KeySetPtr keys);
    [[nodiscard]] Result<void> prepare_auth_method(schema::Request& request);
    [[nodiscard]] Result<void> prepare_keyring(schema::Request& request);
    [[nodiscard]] server::ResponsePtr with_items(server::ResponsePtr response, Patience patience);
    [[nodiscard]] server::ResponsePtr after_key_change(server::ResponsePtr response);
    void warn_of_stranger(const schema::Request& request, const std::string& doubt) const;

    const Config& config_;
    Inquiries& inquiries_;
    Keyring& keyring_;
};

// An answer that holds nothing but the error.
[[nodiscard]] server::ResponsePtr refusal_of(const std::string& request_id, const Error& error);

}  // namespace drover::agent::secrets
