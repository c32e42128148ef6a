// An HTTP request to Consul or Vault, and its response.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/result.hpp"
#include "engine/consul_vault/json.hpp"

namespace drover::consul_vault {

struct Call {
    std::string method;
    std::string target;  // path and query, escaped
    std::string token{};
    std::string space{};   // the namespace
    Json body{};           // null means no body
    Duration wait{};       // the wait of a blocking query; added to the timeout
    std::string hidden{};  // a secret in the body, which is masked in errors
    std::size_t answer_bytes_max = std::size_t{32} << 20;
};

// Consul's community edition refuses the parameter, so the default partition has none.
[[nodiscard]] inline std::string partition_query(const std::string& partition) {
    return partition.empty() || partition == "default" ? ""
                                                       : "?partition=" + percent_encoded(partition);
}

struct Answer {
    int status{};                     // 0 if there was no usable response
    Json json{};                      // null for an empty body
    std::uint64_t index{};            // X-Consul-Index
    std::string error{};              // a message for users; empty on success
    std::uint64_t last_contact_ms{};  // X-Consul-LastContact: how stale the answer may be

    [[nodiscard]] bool ok() const { return error.empty(); }
    // Returns true if the server rejected the request and a retry would not help.
    [[nodiscard]] bool is_refusal() const {
        return status >= 400 && status < 500 && status != 408 && status != 412 && status != 429;
    }
    [[nodiscard]] tl::unexpected<Error> failure() const {
        return fail(is_refusal() ? Errc::permission_denied : Errc::timed_out, error);
    }
};

}  // namespace drover::consul_vault
