// A client for the Docker Engine API, which Podman also implements. Callers omit the API version
// from their paths, because RuntimeClient negotiates and adds it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "drivers/shared/container/runtime/json.hpp"
#include "drivers/shared/container/runtime/runtime_client.hpp"

namespace drover::drivers {

class RuntimeApi {
public:
    static constexpr Duration default_timeout = std::chrono::seconds{120};

    explicit RuntimeApi(RuntimeAddress address, Duration timeout = default_timeout)
        : timeout_{timeout}, client_{std::move(address)} {}

    // These calls block, and must not be made on the loop's thread.
    [[nodiscard]] Result<ConfigValue> get(std::string path, std::optional<Duration> timeout = {});
    [[nodiscard]] Result<ConfigValue> post(std::string path, const ConfigValue& body = {});
    [[nodiscard]] Result<ConfigValue> remove(std::string path);

    [[nodiscard]] RuntimeClient& client() { return client_; }
    // Returns the timeout for ordinary calls, which wait for neither a task nor a pull.
    [[nodiscard]] Duration timeout() const { return timeout_; }

private:
    Duration timeout_;
    RuntimeClient client_;
};

// Returns the parsed response body, or an error with the runtime's message.
[[nodiscard]] Result<ConfigValue> parse_reply(const Result<HttpReply>& reply);
// Parses an RFC 3339 timestamp. Returns nullopt for the year 1, which runtimes use for "unset".
[[nodiscard]] std::optional<WallTime> parse_time(std::string_view text);

}  // namespace drover::drivers
