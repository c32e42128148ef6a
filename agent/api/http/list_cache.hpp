// Keeps the lists that this agent has answered last. It tells the servers the index of the one that
// it holds (Query.known_index); where that list has not changed, they only say so. Servers always
// send the allocations of a job, evaluation or deployment, and the agent compares their digest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "io/http/http.hpp"

namespace drover::agent {

struct KnownAnswer {
    std::uint64_t index{};
    std::string next_token;
    std::string body;
    bool is_gzip{};
    std::string digest{};  // of the rows, where the index alone does not show every change
};
using KnownAnswerPtr = std::shared_ptr<const KnownAnswer>;

class KnownAnswers {
public:
    explicit KnownAnswers(std::size_t bytes_max = std::size_t{32} << 20) : bytes_max_{bytes_max} {}

    // The name under which the answer to a request is kept. It holds everything that the answer
    // depends on beside the state, and so neither `index` and `wait` nor the consistency asked for.
    [[nodiscard]] static std::string name_of(const io::HttpRequest& request);

    [[nodiscard]] KnownAnswerPtr find(const std::string& name);
    // The answers that clients asked for least recently are dropped to make room for it.
    void keep(const std::string& name, KnownAnswerPtr answer);

private:
    struct Kept {
        std::string name;
        KnownAnswerPtr answer;
        [[nodiscard]] std::size_t bytes() const { return name.size() + answer->body.size(); }
    };
    void drop(std::list<Kept>::iterator kept);

    const std::size_t bytes_max_;
    std::mutex mutex_;
    std::list<Kept> kept_;  // asked for last first
    std::map<std::string, std::list<Kept>::iterator> by_name_;
    std::size_t bytes_{0};
};

}  // namespace drover::agent
