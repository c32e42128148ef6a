// Runs servers and nodes as real processes on loopback. Each can be restarted with different
// security settings or with the binary of another release.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::closing {

struct SecurityOptions {
    bool acl{};
    bool tls{};
    bool accepts_plain{};  // sets tls.rpc_upgrade_mode
    bool audit{};
    std::string program{DROVER_PROGRAM};
};

class SecuredCluster {
public:
    // Members are numbered with the servers first. The constructor starts no agent.
    SecuredCluster(std::size_t servers, std::size_t nodes);
    ~SecuredCluster();
    SecuredCluster(const SecuredCluster&) = delete;
    SecuredCluster& operator=(const SecuredCluster&) = delete;

    // Starts the member with these settings. A running member is first stopped gracefully.
    void run(std::size_t member, const SecurityOptions& security);

    // Returns an HTTP client that matches the member's current TLS settings and sends `token`.
    [[nodiscard]] std::unique_ptr<io::HttpClient> connect(std::size_t member) const;
    // Returns status 0 if the member does not respond.
    [[nodiscard]] io::HttpResponse send(std::size_t member, const std::string& method,
                                        const std::string& target, std::string body = {}) const;
    // Returns null unless the status is 200.
    [[nodiscard]] cluster::Json get(std::size_t member, const std::string& target) const;
    // Bootstraps the ACL system and stores the management token in `token`. Returns false if the
    // request fails.
    [[nodiscard]] bool bootstrap();
    // Runs the current CLI against a member that has TLS disabled, and returns the exit code.
    [[nodiscard]] int command(std::size_t member, std::vector<std::string> words,
                              std::string& output) const;
    [[nodiscard]] std::string log_tails() const;

    std::string token;

private:
    struct Member {
        cluster::Machine machine;
        SecurityOptions security{};
        std::unique_ptr<cluster::Process> process{};
    };
    [[nodiscard]] std::string settings(std::size_t member, const SecurityOptions& security) const;
    void make_certificates() const;

    std::size_t servers_;
    std::filesystem::path root_;
    cluster::Ports ports_;
    std::deque<Member> members_;
};

}  // namespace drover::agent::closing
