#include "agent/config/flight_recorder_keys.hpp"

namespace drover::agent {

void read_flight_recorder(ConfigBlock& root, FlightRecorderBlock& recorder) {
    auto block = root.block("flight_recorder");
    if (!block) return;
    recorder.enabled = true;
    block->read("enabled", recorder.enabled);
    block->read("public_key_file", recorder.public_key_file);
    block->read("dir", recorder.dir);
    block->read_number("max_bytes", recorder.max_bytes, 1 << 20, std::int64_t{1} << 40);
    block->read_number("max_files", recorder.max_files, 1, 10'000);
    block->finish();
}

}  // namespace drover::agent
