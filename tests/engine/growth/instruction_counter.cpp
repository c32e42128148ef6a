#include "tests/engine/growth/instruction_counter.hpp"

#include <google/protobuf/util/delimited_message_util.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <fstream>

namespace drover::growth {

InstructionCounter::InstructionCounter() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
        throw std::runtime_error{"there is no socket for the probe"};
    socket_ = ends[0];
    std::vector<std::string> words{"valgrind",
                                   "--quiet",
                                   "--tool=callgrind",
                                   "--toggle-collect=counted_request",
                                   "--dump-after=counted_request",
                                   "--callgrind-out-file=" + (dumps_.path() / "dump").string(),
                                   GROWTH_PROBE};
    std::vector<char*> arguments(words.size() + 1);
    std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
    if (::posix_spawnp(&probe_, arguments[0], &actions, nullptr, arguments.data(), environ) != 0)
        probe_ = 0;
    ::posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
}

InstructionCounter::~InstructionCounter() {
    ::close(socket_);
    if (is_running()) ::waitpid(probe_, nullptr, 0);
}

InstructionCounter::Count InstructionCounter::count(const schema::Request& request) {
    Count count;
    if (!google::protobuf::util::SerializeDelimitedToFileDescriptor(request, socket_) ||
        ::recv(socket_, &count.cost, sizeof count.cost, MSG_WAITALL) != sizeof count.cost)
        throw std::runtime_error{"the probe has ended"};
    const auto path = dumps_.path() / ("dump." + std::to_string(++requests_));
    std::ifstream dump{path};
    std::string word;
    while (dump >> word && word != "summary:") {
    }
    if (!(dump >> count.instructions) || count.instructions == 0)
        throw std::runtime_error{path.string() + " has no count"};
    std::filesystem::remove(path);
    return count;
}

}  // namespace drover::growth
