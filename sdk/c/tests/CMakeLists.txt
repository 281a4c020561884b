cmake_minimum_required(VERSION 3.16)
project(usher_tests C CXX)

set(CMAKE_C_STANDARD 99)
set(CMAKE_CXX_STANDARD 17)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_compile_options(-Wall -Wextra -Wconversion -Werror)

find_package(usher 0.3 REQUIRED)
add_subdirectory(../examples examples)

add_executable(driver-c driver.c)
target_link_libraries(driver-c usher::static)
add_executable(driver-cpp driver.cpp)
target_link_libraries(driver-cpp usher::shared)

add_executable(abuse abuse.c)
target_link_libraries(abuse usher::shared pthread)
add_executable(host host.c)
target_link_libraries(host ${CMAKE_DL_LIBS})
foreach(program abuse host)
  target_compile_options(${program} PRIVATE -fsanitize=address)
  target_link_options(${program} PRIVATE -fsanitize=address)
endforeach()
