// The cryptography that FrontEnd applies to one request before the engine sees it, and to the
// response afterwards.
#pragma once

#include <string>

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// admit() and release() each have a non-blocking mode, in which they report that they would have to
// block.
class Admission {
public:
    Admission(const Config& config, BlockingRequests& requests, Keyring& keyring)
        : config_{config}, requests_{requests}, keyring_{keyring} {}

    // Whether the request needs admit() and release(). Nearly all requests do not.
    [[nodiscard]] bool concerns(const schema::Request& request) const;
    // Whether admit() may encrypt part of the request. The leader rejects such a request if the key
    // is no longer active.
    [[nodiscard]] static bool holds_secrets(const schema::Request& request);

    enum class Blocking : std::uint8_t { none, waits };
    struct Admitted {
        bool must_wait{};         // retry with Blocking::waits, on a thread that may block
        std::string jwt_error{};  // why the request's JWT was rejected
    };
    // Verifies a JWT, encrypts secrets and generates a root key, as the request needs. The caller
    // has already cleared the `vouched` field that the sender supplied.
    [[nodiscard]] Result<Admitted> admit(schema::Request& request, Blocking blocking);

    // Returns the response to send to the caller, or null if the call must be repeated with
    // Blocking::waits.
    [[nodiscard]] server::ResponsePtr release(const schema::Request& request,
                                              const std::string& jwt_error,
                                              server::ResponsePtr response, Blocking blocking);

    // Encrypts the secrets of replicated auth methods with this region's key. It may block.
    [[nodiscard]] Result<void> seal_replicated(schema::GlobalRows& rows);

private:
    [[nodiscard]] server::ResponsePtr with_method_secrets(const schema::Response& response);
    [[nodiscard]] server::ResponsePtr with_volume_secrets(const schema::Response& response,
                                                          Blocking blocking);
    [[nodiscard]] bool verifies_jwt(const schema::Request& request) const;
    [[nodiscard]] Admitted vouch(schema::Request& request, Blocking blocking);
    [[nodiscard]] Result<void> prepare_variable(schema::Request& request, KeySetPtr keys);
    [[nodiscard]] Result<void> prepare_auth_method(schema::Request& request);
    [[nodiscard]] Result<void> prepare_volume(schema::Request& request);
    [[nodiscard]] Result<void> prepare_keyring(schema::Request& request);
    [[nodiscard]] server::ResponsePtr with_items(server::ResponsePtr response, Blocking blocking);
    [[nodiscard]] server::ResponsePtr after_key_change(server::ResponsePtr response);
    void warn_of_missing_introduction(const schema::Request& request,
                                      const std::string& jwt_error) const;

    const Config& config_;
    BlockingRequests& requests_;
    Keyring& keyring_;
};

}  // namespace drover::agent::secrets
