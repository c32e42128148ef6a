// The agent's HTTP API as the commands use it: JSON in, JSON out, errors as sentences.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/flags.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"
#include "io/http/http_client.hpp"
#include "io/http/web_socket_client.hpp"

namespace drover::agent::cli {

// The flags that every command which talks to an agent takes.
[[nodiscard]] const std::vector<FlagSpec>& client_flags();
// The value of one of them, or else of its variable.
[[nodiscard]] std::string general_setting(const Flags& flags, std::string_view flag);

struct Reply {
    schema::JsonValue json;
    std::uint64_t index{};
    bool known_leader{};
    std::string next_token{};  // of a list: there is more, from here on
};

using Parameters = std::vector<std::pair<std::string, std::string>>;

class ApiClient {
public:
    // Address, region, namespace and token from the flags, then the environment (NOMAD_ADDR, …).
    // `silence` is how long an answer may pause, where that is to differ from the usual.
    [[nodiscard]] static Result<ApiClient> create(const Flags& flags, Duration silence = {});

    // Errors: "Unexpected response code: 404 (job not found)"; Errc::not_found for 404.
    [[nodiscard]] Result<Reply> get(const std::string& path, const Parameters& parameters = {});
    // An answer with this status counts as well, if it is JSON.
    [[nodiscard]] Result<Reply> get_despite(unsigned status, const std::string& path,
                                            const Parameters& parameters = {});
    // All of a list, which may be longer than one answer should be.
    [[nodiscard]] Result<Reply> list(const std::string& path, Parameters parameters = {});
    [[nodiscard]] Result<Reply> put(const std::string& path, const schema::JsonValue& body,
                                    const Parameters& parameters = {});
    [[nodiscard]] Result<Reply> post(const std::string& path, const schema::JsonValue& body,
                                     const Parameters& parameters = {});
    [[nodiscard]] Result<Reply> remove(const std::string& path, const Parameters& parameters = {},
                                       const schema::JsonValue& body = {});
    // A body that is no JSON.
    [[nodiscard]] Result<Reply> put_file(const std::string& path, std::string bytes);
    [[nodiscard]] Result<std::string> download(const std::string& path,
                                               const Parameters& parameters = {});
    // A body that comes piece by piece, until the receiver returns false or it ends.
    [[nodiscard]] Result<void> stream(const std::string& path, const Parameters& parameters,
                                      const io::HttpClient::Receiver& receiver);

    // Handlers run from now on, on a thread of their own.
    [[nodiscard]] Result<std::unique_ptr<io::WebSocketClient>> web_socket(
        const std::string& path, const Parameters& parameters, io::WebSocketHandlers handlers);

    [[nodiscard]] const io::HttpClientOptions& options() const { return options_; }
    [[nodiscard]] const std::string& address() const { return address_; }
    [[nodiscard]] const std::string& region() const { return region_; }
    // Every later request with a JSON answer has it.
    void add_header(std::string name, std::string value) {
        headers_.emplace_back(std::move(name), std::move(value));
    }
    void set_region(std::string region) { region_ = std::move(region); }
    [[nodiscard]] const std::string& namespace_name() const { return namespace_; }

private:
    [[nodiscard]] Result<Reply> send(const std::string& method, const std::string& path,
                                     const Parameters& parameters, std::string body,
                                     unsigned also_good = 200);
    [[nodiscard]] std::string target(const std::string& path, const Parameters& parameters) const;

    io::HttpClientOptions options_;
    std::unique_ptr<io::HttpClient> http_;
    io::HttpFields headers_;
    std::string address_, region_, namespace_;
};

// Escapes one segment of a path.
[[nodiscard]] std::string segment(const std::string& text);
[[nodiscard]] inline std::string job_path(const std::string& id) {
    return "/v1/job/" + segment(id);
}

}  // namespace drover::agent::cli
