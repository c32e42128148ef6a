#include "agent/flight_recorder/recorded.hpp"

#include "agent/log/log.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent {
namespace {

using io::recording::Recorder;

constexpr std::size_t public_key_bytes_max = 1 << 16;

// Returns null if the recorder is disabled.
Result<std::unique_ptr<Recorder>> open_recorder(const Config& config,
                                                const io::recording::Start& start) {
    const FlightRecorderBlock& block = config.flight_recorder;
    if (!block.enabled) return nullptr;
    const auto on_stop = [](const std::string& reason) {
        log(LogLevel::warn, "flight_recorder", "recording stops until the next start: " + reason);
    };
    const std::string dir = block.dir.empty() ? config.data_dir + "/recordings" : block.dir;
    auto recorder =
        io::read_whole_file(block.public_key_file, public_key_bytes_max)
            .and_then([&](const std::string& key) {
                return Recorder::open({dir, key, block.max_bytes, block.max_files, on_stop}, start);
            });
    if (!recorder) {
        return fail(Errc::invalid_argument, "flight_recorder.public_key_file " +
                                                block.public_key_file + ": " +
                                                recorder.error().message);
    }
    if ((*recorder)->is_recording())
        log(LogLevel::info, "flight_recorder", "recording to " + (*recorder)->file().string());
    return recorder;
}

template <class Engine, class OwnStart>
Result<Recorded<Engine>> start_with_recorder(const Config& config, OwnStart own) {
    io::recording::Start start{std::move(own)};
    auto recorder = open_recorder(config, start);
    if (!recorder) return tl::unexpected{recorder.error()};
    auto engine = io::recording::start_engine(std::get<OwnStart>(std::move(start)));
    if (!engine) return tl::unexpected{engine.error()};
    return Recorded<Engine>{std::move(*engine), std::move(*recorder)};
}

}  // namespace

Result<Recorded<server::Server>> start_recorded(const Config& config,
                                                io::recording::ServerStart start) {
    return start_with_recorder<server::Server>(config, std::move(start));
}

Result<Recorded<client::Client>> start_recorded(const Config& config,
                                                io::recording::ClientStart start) {
    return start_with_recorder<client::Client>(config, std::move(start));
}

}  // namespace drover::agent
