// Small blocks that the working thread frees are kept for its next allocations.
//
// A burst of requests frees hundreds of blocks of a few sizes, and glibc keeps seven of each at
// hand; the rest went through its bins, a tenth of all that a put costs. Only the environment can
// raise that number, so a program that is built with small_blocks.cpp has its operator new. The
// memory stays glibc's, whose trimming the node relies on: 10 MiB at most are held back.
//
// Some blocks of up to 32 KiB are kept too, those of the vectors that grow with every burst. For
// each of them glibc walks a list of its free sizes, which is long where many logs share a heap.
#pragma once

// The functions are weak, and so null in a program that is linked without small_blocks.cpp.
namespace lockstep::allocator {

// From here on, in the calling thread, which lives as long as the process. Nothing with a
// sanitizer, or if the program has its own operator new.
[[gnu::weak]] void keep_small_blocks();

// For the simulator, in which each run needs the memory that the previous run freed: glibc keeps up
// to 256 MiB of free heap instead of returning it to the kernel. Blocks of 32 MiB and more are
// returned, and use huge pages. Call this before starting a thread.
[[gnu::weak]] void keep_freed_pages();

}  // namespace lockstep::allocator
