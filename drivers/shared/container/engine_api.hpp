// The API of a container engine: Docker's, which Podman speaks as well. Callers leave the version
// out of their paths: HttpLoop negotiates one and adds it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "drivers/shared/container/http_loop.hpp"
#include "drivers/shared/container/json.hpp"

namespace drover::drivers {

class EngineApi {
public:
    static constexpr Duration usual_timeout = std::chrono::seconds{120};

    explicit EngineApi(EngineAddress address, Duration timeout = usual_timeout)
        : timeout_{timeout}, loop_{std::move(address)} {}

    // Block; from any thread but the loop's.
    [[nodiscard]] Result<ConfigValue> get(std::string path, std::optional<Duration> timeout = {});
    [[nodiscard]] Result<ConfigValue> post(std::string path, const ConfigValue& body = {});
    [[nodiscard]] Result<ConfigValue> remove(std::string path);

    [[nodiscard]] HttpLoop& loop() { return loop_; }
    // Of a call that waits for no task and no download.
    [[nodiscard]] Duration timeout() const { return timeout_; }

private:
    Duration timeout_;
    HttpLoop loop_;
};

// What the engine answered, or its refusal as an error with its own words.
[[nodiscard]] Result<ConfigValue> answer_in(const Result<HttpReply>& reply);
// For a part of a path or query.
[[nodiscard]] std::string url_escape(std::string_view text);
// Of RFC 3339, with any offset; the year 1 stands for no time.
[[nodiscard]] std::optional<WallTime> parse_time(std::string_view text);

}  // namespace drover::drivers
