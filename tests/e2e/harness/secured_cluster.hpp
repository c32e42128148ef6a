// Servers and nodes as real processes on loopback, each of which can be started again with other
// protections or another release's program.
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

struct Guards {
    bool acl{};
    bool tls{};
    bool accepts_plain{};  // rpc_upgrade_mode
    bool audit{};
    std::string program{DROVER_PROGRAM};
};

class GuardedCluster {
public:
    // Servers come first among the members. Nothing runs yet.
    GuardedCluster(std::size_t servers, std::size_t nodes);
    ~GuardedCluster();
    GuardedCluster(const GuardedCluster&) = delete;
    GuardedCluster& operator=(const GuardedCluster&) = delete;

    // The member is stopped in order first, if it runs.
    void run(std::size_t member, const Guards& guards);

    // A connection that speaks as the member does now, and sends the token.
    [[nodiscard]] std::unique_ptr<io::HttpClient> connect(std::size_t member) const;
    // Status 0 where no answer came.
    [[nodiscard]] io::HttpResponse ask(std::size_t member, const std::string& method,
                                       const std::string& target, std::string body = {}) const;
    // Null unless the status is 200.
    [[nodiscard]] cluster::Json get(std::size_t member, const std::string& target) const;
    // Makes the first token, and uses it from now on. False while that is refused.
    [[nodiscard]] bool bootstrap();
    // Today's command line, pointed at a member without TLS; its exit code.
    [[nodiscard]] int command(std::size_t member, std::vector<std::string> words,
                              std::string& output) const;
    [[nodiscard]] std::string ends_of_logs() const;

    std::string token;

private:
    struct Member {
        cluster::Machine machine;
        Guards guards{};
        std::unique_ptr<cluster::Process> process{};
    };
    [[nodiscard]] std::string settings(std::size_t member, const Guards& guards) const;
    void make_certificates() const;

    std::size_t servers_;
    std::filesystem::path root_;
    cluster::Ports ports_;
    std::deque<Member> members_;
};

}  // namespace drover::agent::closing
