// Where a container engine listens: a unix socket, or a TCP port with or without TLS. The engine
// must run on this machine either way, because it mounts the folders of tasks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover::drivers {

struct EngineAddress {
    std::string socket{};  // a path
    std::string host{};    // "name:port", where there is no socket
    // Files in PEM. With any of them the connection uses TLS.
    std::string authority{}, certificate{}, key{};

    // "unix:///run/docker.sock", a path alone, or "tcp://127.0.0.1:2376"; none for other texts.
    [[nodiscard]] static std::optional<EngineAddress> parse(std::string_view text);

    [[nodiscard]] bool uses_tls() const {
        return !authority.empty() || !certificate.empty() || !key.empty();
    }
    friend bool operator==(const EngineAddress&, const EngineAddress&) = default;
    // "the container engine at ... does not answer: <why>"
    [[nodiscard]] std::string no_answer(std::string_view why) const;
    // Points a handle of libcurl at `path` of this engine.
    void direct(void* handle, const std::string& path) const;
};

}  // namespace drover::drivers
