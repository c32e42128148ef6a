#include "tests/e2e/upgrade/agents.hpp"

#include "agent/config/release.hpp"

namespace drover::agent::releases {

namespace fs = std::filesystem;

const Program& current() {
    static const Program program{std::string{release}, DROVER_PROGRAM};
    return program;
}

const Program& previous() {
    static const Program program{DROVER_PREVIOUS_RELEASE, fs::path{DROVER_BUILT_RELEASES} /
                                                              DROVER_PREVIOUS_RELEASE / "drover"};
    return program;
}

std::string previous_skip_reason() {
    if (fs::exists(previous().path)) return {};
    return "the program of release " + previous().release +
           " was not made; make engine RELEASE=" + previous().release;
}

void Agents::run(const Program& program) {
    for (Machine* machine : machines()) machine->restart(program.path);
}

std::optional<Json> Agents::get(const std::string& path) {
    for (std::size_t i = 0; i < server_count(); ++i) {
        if (!server(i).runs()) continue;
        if (auto answer = server(i).api().get(path)) return answer;
    }
    return std::nullopt;
}

void Agents::write(const Json& job) {
    std::size_t next = 0;
    ASSERT_TRUE(cluster::eventually([&] {
        Machine& one = server(next++ % server_count());
        return one.runs() && one.api().register_job(job).fate == cluster::Written::Fate::done;
    }));
}

}  // namespace drover::agent::releases
